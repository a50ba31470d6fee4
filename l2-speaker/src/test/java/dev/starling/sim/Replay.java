package dev.starling.sim;

import java.io.File;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs all simulations of this package, whose effects {@code bin/replay} compares. That script
 * copies this file into the other commit, so the file must use no other class of the project.
 */
final class Replay {
  /** The exit code after a failed test. The JVM itself uses 1, after an exception. */
  private static final int TESTS_FAILED = 3;

  private Replay() {}

  /**
   * Takes a pattern for the class names, and a folder. Several JVMs share the test methods: each
   * runs those for which it is the first to create a file in that folder.
   */
  public static void main(String[] args) throws IOException {
    Launcher launcher = LauncherFactory.create();
    int failed = 0;
    for (TestIdentifier method : methods(launcher, args[0])) {
      if (new File(args[1], method.getUniqueId().replaceAll("\\W", "")).createNewFile()) {
        failed += run(launcher, method);
      }
    }
    System.exit(failed == 0 ? 0 : TESTS_FAILED);
  }

  private static List<TestIdentifier> methods(Launcher launcher, String classes) {
    TestPlan plan =
        launcher.discover(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectPackage(Replay.class.getPackageName()))
                .filters(
                    ClassNameFilter.includeClassNamePatterns(".*\\.(" + classes + ")SimTest"),
                    TagFilter.excludeTags("long"))
                .build());
    return plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .filter(test -> test.getSource().orElse(null) instanceof MethodSource)
        .sorted(Comparator.comparing(TestIdentifier::getUniqueId))
        .toList();
  }

  private static int run(Launcher launcher, TestIdentifier method) {
    var listener = new SummaryGeneratingListener();
    launcher.execute(
        LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectUniqueId(method.getUniqueId()))
            .build(),
        listener);
    var failures = listener.getSummary().getFailures();
    for (var failure : failures) {
      String cause = failure.getException().toString().strip();
      System.err.println(failure.getTestIdentifier().getUniqueId() + " failed:");
      cause.lines().limit(3).forEach(line -> System.err.println("  " + line));
    }
    return failures.size();
  }
}
