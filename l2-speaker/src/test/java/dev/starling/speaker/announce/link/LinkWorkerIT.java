package dev.starling.speaker.announce.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.core.Event;
import dev.starling.settings.Configs;
import dev.starling.speaker.loop.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LinkWorkerIT {
  private final List<Throwable> broken = new CopyOnWriteArrayList<>();
  private final EventQueue queue = new EventQueue(System::nanoTime, broken::add);
  private final PortTable table = new PortTable(System::nanoTime, () -> Long.MAX_VALUE);

  @Test
  void aRequestIsConfirmedAndItsLinkIsWatched() {
    var ticked = new AtomicBoolean();
    try (LinkWorker worker = new LinkWorker(this::ports, () -> ticked.set(true), broken::add)) {
      long started = worker.lastTickNanos();
      worker.configure(Configs.links(Configs.THREE.replace("[eth0]", "[no-such-link]")));

      List<Event> events = new ArrayList<>();
      await()
          .until(
              () -> {
                if (queue.poll(0) instanceof EventQueue.Happened(Event event, _, _)) {
                  events.add(event);
                }
                return events.size() == 3 && worker.lastTickNanos() != started;
              });

      assertThat(ticked).isTrue();
      assertThat(events.getFirst()).isEqualTo(new Event.LinksConfigured());
      assertThat(events.getLast())
          .isInstanceOfSatisfying(
              Event.LinkSeen.class,
              seen -> assertThat(seen.link().name()).isEqualTo("no-such-link"));
    }
    assertThat(broken).isEmpty();
  }

  private Ports ports(Executor thread) {
    var host =
        new Ports.Host(
            System::nanoTime,
            new FakeOpener(),
            (_, _, _) -> {},
            TreeMap::new,
            new FakeInterfaces(),
            (_, _, _) -> false);
    return new Ports(table, queue, host, () -> Long.MAX_VALUE, thread);
  }
}
