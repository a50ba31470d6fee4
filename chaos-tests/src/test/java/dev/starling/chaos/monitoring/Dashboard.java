package dev.starling.chaos.monitoring;

import dev.starling.chaos.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The queries of the shipped dashboard. */
final class Dashboard {
  static final Path FILE = Needs.home().resolve("kustomize/components/monitoring/dashboard.json");

  private static final Pattern VARIABLE = Pattern.compile("\\$([a-z_]+)");
  private static final Pattern SELECTOR = Pattern.compile("\\w+\\{[^}]*}");
  private static final Pattern LEGEND = Pattern.compile("\\{\\{(\\w+)}}");

  private final JsonNode json;

  /**
   * A query of a panel or an annotation.
   *
   * @param row the title of the row; empty for an annotation
   * @param labels those that its legend shows
   */
  record Query(String row, String title, String text, boolean instant, List<String> labels) {
    /** Returns the text with the values that Grafana would put in for the variables. */
    String with(Map<String, String> values) {
      return interpolate(text, values);
    }
  }

  Dashboard() throws IOException {
    json = new ObjectMapper().readTree(FILE.toFile());
  }

  JsonNode json() {
    return json;
  }

  List<Query> queries() {
    List<Query> queries = new ArrayList<>();
    String row = "";
    for (JsonNode panel : json.path("panels")) {
      String title = panel.path("title").asString();
      row = panel.path("type").asString().equals("row") ? title : row;
      for (JsonNode target : panel.path("targets")) {
        queries.add(query(row, title, target));
      }
    }
    for (JsonNode annotation : json.at("/annotations/list")) {
      queries.add(query("", annotation.path("name").asString(), annotation));
    }
    return queries;
  }

  /** Returns the queries of the panel or annotation with this title. */
  List<Query> queries(String title) {
    List<Query> found = queries().stream().filter(each -> each.title.equals(title)).toList();
    if (found.isEmpty()) {
      throw new AssertionError("the dashboard has no panel " + title);
    }
    return found;
  }

  /** Returns each metric that an expression reads, with its label matchers. */
  static List<String> selectors(String expression) {
    return SELECTOR.matcher(expression).results().map(MatchResult::group).distinct().toList();
  }

  static String interpolate(String text, Map<String, String> values) {
    return VARIABLE
        .matcher(text)
        .replaceAll(
            name ->
                Matcher.quoteReplacement(
                    Objects.requireNonNull(values.get(name.group(1)), name.group())));
  }

  private static Query query(String row, String title, JsonNode target) {
    String legend = target.path("legendFormat").asString();
    return new Query(
        row,
        title,
        target.path("expr").asString(),
        target.path("instant").asBoolean(),
        LEGEND.matcher(legend).results().map(label -> label.group(1)).toList());
  }
}
