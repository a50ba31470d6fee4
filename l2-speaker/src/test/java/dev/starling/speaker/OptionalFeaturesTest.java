package dev.starling.speaker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.config.SettingsFeatures;
import dev.starling.speaker.app.SpeakerFeatures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Keeps each optional feature in its own packages, so that a reader of the shared code can ignore
 * it, and a removal edits only the layers' lists. A package belongs to a feature if one element of
 * its name is the feature's.
 *
 * <p>The test reads the shipped sources and not their classes, because the compiler inlines a
 * constant and drops a Javadoc link. Either would still break if the feature were removed.
 */
class OptionalFeaturesTest {
  /** The one list of each layer, which may name any feature. */
  static final Set<String> LISTS =
      Set.of(
          "dev.starling.settings.config.SettingsFeatures",
          "dev.starling.core.pipeline.Parts",
          "dev.starling.core.ProblemCatalog",
          "dev.starling.status.StatusFeatures",
          "dev.starling.kube.pipeline.PlanFeatures",
          "dev.starling.netfilter.footprint.Footprint",
          "dev.starling.speaker.app.SpeakerFeatures",
          "dev.starling.cli.feature.CommandFeatures");

  /**
   * The other classes that name a feature, each with its reason. No feature uses another; a class
   * that has to would need an entry here as well.
   */
  private static final Map<String, List<String>> EXCEPTIONS =
      Map.of(
          // The importer turns a virtual_server into balance, and refuses too large a weight.
          "balance", List.of("dev.starling.migrate.keepalived.VirtualServerReader"),
          // It turns virtual_routes into routes, and refuses two that the kernel takes for one.
          "serviceroute", List.of("dev.starling.migrate.keepalived.RoutesWriter"));

  /** The interfaces by which a feature enters a layer, and the list that must then name it. */
  private static final Map<String, String> LIST_OF_INTERFACE =
      Map.of(
          "SettingsFeature", "SettingsFeatures",
          "PlanFeature", "PlanFeatures",
          "SpeakerFeature", "SpeakerFeatures",
          "StatusFeature", "StatusFeatures",
          "CommandFeature", "CommandFeatures",
          "ProblemKind", "ProblemCatalog",
          "\\w*Part|Allotter|ClaimRuleSource|Advertiser|TrafficKeeper|AddressCompanion|FlowDivider",
              "Parts");

  /** Every feature has a setting or an edge, so a new one is checked without an edit here. */
  static List<String> features() {
    return Stream.concat(SettingsFeatures.ALL.stream(), SpeakerFeatures.ALL.stream())
        .map(feature -> feature.getClass().getPackageName().replaceAll(".*\\.", ""))
        .distinct()
        .toList();
  }

  /** A class that its list lacks compiles, and its feature then does nothing in that layer. */
  @Test
  void everyImplementationIsInItsList() throws IOException {
    Map<String, String> sources = new TreeMap<>();
    for (Path file : TidyTest.shippedSources()) {
      sources.put(file.getFileName().toString().replace(".java", ""), Files.readString(file));
    }
    LIST_OF_INTERFACE.forEach(
        (interfaces, list) -> {
          Pattern declares =
              Pattern.compile(
                  "(?m)^(?=\\w)[\\w ]*(class|enum) \\w+\\s+implements [^{]*\\b("
                      + interfaces
                      + ")\\b");
          List<String> classes =
              sources.keySet().stream()
                  .filter(name -> declares.matcher(sources.get(name)).find())
                  .toList();
          String text = Objects.requireNonNull(sources.get(list));

          assertThat(classes).isNotEmpty();
          assertThat(classes)
              .filteredOn(
                  name -> !text.contains("new " + name + "(") && !text.contains(name + ".values()"))
              .as("classes to add to %s", list)
              .isEmpty();
        });
  }

  @ParameterizedTest
  @MethodSource("features")
  void onlyTheListsOfTheLayersNameAFeature(String feature) throws IOException {
    Pattern inFeature = Pattern.compile("dev\\.starling\\.(\\w+\\.)+" + feature + "\\.");
    SortedSet<String> users = new TreeSet<>();
    for (Path file : TidyTest.shippedSources()) {
      String path = file.toString();
      String name = path.replaceAll(".*/src/main/java/|\\.java$", "").replace('/', '.');
      if (!inFeature.matcher(name).lookingAt()
          && inFeature.matcher(Files.readString(file)).find()) {
        users.add(name);
      }
    }

    assertThat(users).as("the lists that name %s", feature).containsAnyElementsOf(LISTS);
    users.removeAll(LISTS);
    assertThat(users)
        .as("other classes that name %s; give their layer's interface a method instead", feature)
        .containsExactlyInAnyOrderElementsOf(EXCEPTIONS.getOrDefault(feature, List.of()));
  }
}
