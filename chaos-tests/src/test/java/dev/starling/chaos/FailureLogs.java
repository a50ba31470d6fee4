package dev.starling.chaos;

import dev.starling.chaos.netns.LabLogs;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * Prints the end of the speakers' logs when a test, its set-up or its clean-up fails, and keeps all
 * logs of its labs in {@code target/chaos/}. JUnit loads it for every class of this module.
 */
public final class FailureLogs
    implements AfterTestExecutionCallback, AfterEachCallback, AfterAllCallback {
  private static final int LINES = 25;
  private static final int COLUMNS = 400;

  /** The logs of hosts and of the speakers' Pods, and not those of Kubernetes itself. */
  private static final String PRINTED = "(?!kube-).*|.*(starling|speaker).*";

  private String reported = "";

  /** Runs before the clean-up, whose log lines would hide those of the failure. */
  @Override
  public void afterTestExecution(ExtensionContext context) throws IOException {
    report(context);
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    report(context);
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    report(context);
  }

  private void report(ExtensionContext context) throws IOException {
    boolean failed =
        context
            .getExecutionException()
            .filter(e -> !(e instanceof TestAbortedException))
            .isPresent();
    if (failed && !reported.equals(context.getUniqueId())) {
      reported = context.getUniqueId();
      String type = context.getRequiredTestClass().getSimpleName();
      keep(
          Path.of(
              "target",
              "chaos",
              type,
              context.getTestMethod().map(Method::getName).orElse("start")));
    }
    LabLogs.forgetClosed();
  }

  private static void keep(Path folder) throws IOException {
    var logs = LabLogs.read();
    if (logs.isEmpty()) {
      return;
    }
    System.out.printf(
        "Failed at %s (monotonic %s), with the load %s. The logs are in %s%n",
        Instant.now(),
        System.nanoTime(),
        Files.readString(Path.of("/proc/loadavg")).strip(),
        folder.toAbsolutePath());
    Files.createDirectories(folder);
    for (var log : logs.entrySet()) {
      Files.writeString(folder.resolve(log.getKey().replace('/', '.')), log.getValue());
      if (log.getKey().matches(PRINTED)) {
        List<String> lines = log.getValue().lines().toList();
        System.out.println("--- " + log.getKey());
        lines.stream()
            .skip(Math.max(0, lines.size() - LINES))
            .forEach(
                line -> System.out.println(line.substring(0, Math.min(line.length(), COLUMNS))));
      }
    }
  }
}
