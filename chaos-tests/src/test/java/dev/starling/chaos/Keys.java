package dev.starling.chaos;

import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.NodeStatus;
import dev.starling.chaos.nodes.SpeakerFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The keys of a lab's running speakers. */
public final class Keys {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final Lab lab;

  /** Those of {@code lab}. */
  public Keys(Lab lab) {
    this.lab = lab;
  }

  /** Replaces the key of these nodes, and waits until each speaker has taken up the new one. */
  public void give(List<String> some, String next) {
    SortedMap<String, String> before = new TreeMap<>();
    some.forEach(node -> before.put(node, newest(node)));
    for (String node : some) {
      lab.files().giveKeys(node, List.of(next));
      lab.speaker(node).signal(Posix.SIGHUP);
    }
    Patience.await(
        "a new key at " + some,
        LIMIT,
        () -> some.stream().noneMatch(node -> newest(node).equals(before.get(node))),
        () -> String.valueOf(before));
  }

  /**
   * Runs {@code trouble} in the middle of a rotation: the heir has the new key before, the others
   * get it afterwards. It has to leave every speaker running.
   */
  public void rotateAround(Runnable trouble) {
    String next = SpeakerFiles.newKey();
    String heir = lab.plan().nextOwner();
    give(List.of(heir), next);
    trouble.run();
    give(lab.plan().nodes().stream().filter(node -> !node.equals(heir)).toList(), next);
    awaitOne();
  }

  /** The name of the newest key that the speaker of {@code node} holds. */
  public String newest(String node) {
    String[] id = {""};
    Patience.await(
        node + " to name its newest key",
        LIMIT,
        () -> {
          id[0] = lab.status(node).map(status -> status.newestKey().id()).orElse("");
          return !id[0].isEmpty();
        },
        () -> Steadiness.describe(lab));
    return id[0];
  }

  /** Waits until every speaker has the same newest key, and knows that all have it. */
  public void awaitOne() {
    List<String> nodes = lab.plan().nodes();
    NodeStatus.Key held = new NodeStatus.Key(newest(lab.plan().firstOwner()), true);
    Patience.await(
        "every speaker to know that all hold " + held.id(),
        LIMIT,
        () ->
            nodes.stream()
                .allMatch(
                    node -> lab.status(node).map(NodeStatus::newestKey).equals(Optional.of(held))),
        () -> nodes.stream().map(this::newest).toList().toString());
  }
}
