package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class ViewRehearsalTest {
  @Test
  void eachEvictionReachesBothMembersAndNoThreadRemains() throws InterruptedException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();

    assertThat(ViewRehearsal.run(5, ViewRehearsalTest::assertNoSocketIsRead)).isEqualTo(5);

    await()
        .pollInSameThread()
        .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet()).isSubsetOf(before));
  }

  private static void assertNoSocketIsRead() {
    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(thread -> thread.getName().matches("ucast-receiver.*rehearsal.*"));
  }
}
