package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Fails a test whose thread computes for 20 s. Other work on the machine does not count. */
final class CpuTimeLimit implements BeforeTestExecutionCallback, AfterTestExecutionCallback {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private long beforeNanos;

  @Override
  public void beforeTestExecution(ExtensionContext context) {
    beforeNanos = THREADS.getCurrentThreadCpuTime();
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    assertThat(Duration.ofNanos(THREADS.getCurrentThreadCpuTime() - beforeNanos))
        .as("CPU time")
        .isPositive()
        .isLessThan(LIMIT);
  }
}
