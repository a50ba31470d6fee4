package dev.starling.speaker.cli.status;

import dev.starling.speaker.cli.client.SpeakerClient;
import dev.starling.speaker.cli.client.SpeakerOption;
import dev.starling.speaker.cli.table.IpSummary;
import dev.starling.speaker.cli.table.StatusTable;
import dev.starling.speaker.status.json.JsonObject;
import dev.starling.speaker.status.json.JsonTree;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Stream;

/**
 * The health of the cluster.
 *
 * @param level healthy, warning or critical
 * @param findings worst first; the first of {@code findingCount}
 */
public record Verdict(String level, String summary, List<JsonTree> findings, long findingCount) {
  private static final int WARNING = 4;
  private static final int SHOWN_MAX = 5;

  Verdict(String level, String summary) {
    this(level, summary, List.of(), 0);
  }

  /** Asks for the cluster's verdict, and judges {@code status} if the speaker is too old. */
  public static Verdict ask(SpeakerClient client, JsonTree status) {
    byte[] body = client.getIfServed("/api/cluster");
    JsonTree verdict = (body == null ? status : client.read(body)).object("verdict");
    return verdict.has("level")
        ? new Verdict(
            verdict.text("level"),
            verdict.text("summary"),
            verdict.objects("findings"),
            verdict.whole("findingCount"))
        : ofOneSpeaker(status);
  }

  static Verdict ofOneSpeaker(JsonTree status) {
    String scope = " (as far as " + status.text("node") + " knows)";
    long silent = status.objects("ips").stream().filter(IpSummary::isSilent).count();
    if (silent > 0) {
      return new Verdict("critical", silent + " IP(s) not announced" + scope);
    }
    String state = status.object("state").text("name");
    long missing = status.whole("expected") - status.object("view").objects("members").size();
    String fault = "";
    if (!status.objects("problems").isEmpty()) {
      fault = status.objects("problems").size() + " problem(s)";
    } else if (!state.equals("ACTIVE")) {
      fault = "the speaker is " + state;
    } else if (missing > 0) {
      fault = missing + " speaker(s) missing";
    } else if (!status.object("config").texts("faults").isEmpty()) {
      fault = "the changed settings are refused";
    } else if (status.objects("checks").stream()
        .anyMatch(it -> it.text("state").equals("failing"))) {
      fault = "a health check fails";
    }
    return fault.isEmpty()
        ? new Verdict("healthy", "no problem" + scope)
        : new Verdict("warning", fault + scope);
  }

  /** Returns the exit code of {@code --check}. */
  public int exitCode() {
    return switch (level) {
      case "healthy" -> 0;
      case "warning" -> WARNING;
      default -> SpeakerOption.BAD_FINDING;
    };
  }

  /** Returns the verdict as a field of the status. */
  public JsonObject json() {
    return new JsonObject()
        .with("level", level)
        .with("summary", summary)
        .with("findingCount", findingCount)
        .with("findings", findings.stream().map(JsonTree::json).toList());
  }

  /** Prints the verdict, the findings that {@code status} does not show itself, and the status. */
  public void print(JsonTree status, boolean all, PrintWriter out) {
    List<String> own =
        Stream.concat(status.objects("problems").stream(), status.objects("warnings").stream())
            .map(it -> it.text("message"))
            .toList();
    List<String> self = List.of(status.text("node"));
    List<JsonTree> others =
        findings.stream()
            .filter(it -> !it.texts("nodes").equals(self) || !own.contains(it.text("message")))
            .toList();
    List<JsonTree> shown = others.stream().limit(all ? others.size() : SHOWN_MAX).toList();
    long omitted = others.size() - shown.size() + findingCount - findings.size();
    new StatusTable(out, all).print(status, text(), shown, omitted);
  }

  /** Returns the verdict for people. */
  public String text() {
    return level + ": " + summary;
  }
}
