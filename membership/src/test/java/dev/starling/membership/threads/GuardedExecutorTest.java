package dev.starling.membership.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class GuardedExecutorTest {
  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
  private final Error failure = new StackOverflowError();

  @Test
  void everyKindOfTaskReportsItsFailure() {
    try (var executor = new GuardedExecutor("test", fatal::add)) {
      executor.execute(this::fail);
      executor.schedule(this::fail, 1);
      await().until(() -> fatal.size() == 2);

      executor.repeat(this::fail, 1);
      await().until(() -> fatal.size() > 3);
    }
    assertThat(fatal).containsOnly(failure);
  }

  @Test
  void aTaskAfterTheEndIsDiscarded() {
    var executor = new GuardedExecutor("test", fatal::add);
    executor.close();

    executor.execute(this::fail);

    assertThat(fatal).isEmpty();
  }

  private void fail() {
    throw failure;
  }
}
