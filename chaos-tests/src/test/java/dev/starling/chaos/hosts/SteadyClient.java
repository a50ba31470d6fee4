package dev.starling.chaos.hosts;

import dev.starling.chaos.netns.Namespace;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Makes a request 25 times a second, and retries none. */
final class SteadyClient implements AutoCloseable {
  private final Queue<CompletableFuture<String>> requests = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  SteadyClient(Namespace namespace, Supplier<String> request) {
    // A thread inherits the namespace of the one that starts it.
    Executor threads = task -> Thread.ofPlatform().daemon().start(task);
    var _ =
        namespace.call(
            () ->
                timer.scheduleAtFixedRate(
                    () -> requests.add(CompletableFuture.supplyAsync(request, threads)),
                    0,
                    40,
                    TimeUnit.MILLISECONDS));
  }

  /** Returns the different outcomes of the requests since the last call. */
  Set<String> take() {
    Set<String> outcomes = new LinkedHashSet<>();
    for (int left = requests.size(); left > 0; left--) {
      outcomes.add(requests.remove().join());
    }
    return outcomes;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
