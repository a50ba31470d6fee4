package dev.starling.speaker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
  private static final Set<String> LISTS =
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

  @ParameterizedTest
  @ValueSource(strings = {"spread", "balance", "provider", "serviceroute", "gateway", "marks"})
  void onlyTheListsOfTheLayersNameAFeature(String feature) throws IOException {
    Pattern inFeature = Pattern.compile("dev\\.starling\\.(\\w+\\.)+" + feature + "\\.");
    SortedSet<String> users = new TreeSet<>();
    for (Path file : TidyTest.sources()) {
      String path = file.toString();
      if (path.contains("/src/main/java/") && !path.contains("/chaos-tests/")) {
        String name = path.replaceAll(".*/src/main/java/|\\.java$", "").replace('/', '.');
        if (!inFeature.matcher(name).lookingAt()
            && inFeature.matcher(Files.readString(file)).find()) {
          users.add(name);
        }
      }
    }

    assertThat(users).as("the lists that name %s", feature).containsAnyElementsOf(LISTS);
    users.removeAll(LISTS);
    assertThat(users)
        .as("other classes that name %s; give their layer's interface a method instead", feature)
        .containsExactlyInAnyOrderElementsOf(EXCEPTIONS.getOrDefault(feature, List.of()));
  }
}
