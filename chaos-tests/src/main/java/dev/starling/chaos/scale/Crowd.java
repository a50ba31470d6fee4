package dev.starling.chaos.scale;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.measure.Observed;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.Probe;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A lab with many speakers. It follows them by their logs, because requests for their status would
 * take much of the CPU time that they compete for.
 */
public final class Crowd implements AutoCloseable {
  private static final Duration EXIT_LIMIT = Duration.ofSeconds(8);
  private static final Duration TAKEOVER_LIMIT = Duration.ofSeconds(20);
  private static final int AT_ONCE = 4;
  private static final int LOOK_MILLIS = 250;
  private static final int REST_MILLIS = 3_000;
  private static final int AFTERMATH_MILLIS = 500;

  /**
   * What the client got while the speakers started.
   *
   * @param firstSeconds from the first exec to the first answer
   * @param percent of the probes after that one were answered
   */
  public record Service(double firstSeconds, double percent) {}

  private final Lab lab;
  private final Duration limit;
  private final double joinedSeconds;
  private final Service service;

  /** The same as the other constructor, with at most four speakers starting at a time. */
  public Crowd(LabSetup setup, Duration limit) {
    this(setup, limit, null);
  }

  /**
   * Builds the lab of {@code setup} and waits, {@code limit} at most, until it is steady.
   *
   * @param gap the time between two starts; null starts at most four at a time
   */
  public Crowd(LabSetup setup, Duration limit, @Nullable Duration gap) {
    this.lab = new Lab(setup);
    this.limit = limit;
    try {
      long begun = System.nanoTime();
      start(begun, gap);
      awaitOneView(begun);
      joinedSeconds = (System.nanoTime() - begun) / 1e9;
      awaitRest(begun);
      service = service(begun);
    } catch (RuntimeException e) {
      lab.close();
      throw e;
    }
  }

  /** The lab. */
  public Lab lab() {
    return lab;
  }

  /** From the first exec until a view of all was in force at all. */
  public double joinedSeconds() {
    return joinedSeconds;
  }

  /** What the client got until all speakers were at rest. */
  public Service service() {
    return service;
  }

  /** The median of the memory of all speakers, in MiB. */
  public double residentMegabytes() {
    return Distribution.of(
            lab.plan().nodes().stream()
                .map(node -> lab.speaker(node).residentKib() / 1024.0)
                .toList())
        .median();
  }

  /** The owner loses power; measured; it comes back, and all is steady. */
  public Millis powerOff() {
    String owner = lab.plan().firstOwner();
    String ip = lab.plan().ipv4();
    long cause;
    try (Command cable = lab.network().armPorts()) {
      Patience.pause(AFTERMATH_MILLIS);
      cause = cable.fire(Network.cut(owner));
      lab.speaker(owner).end(Posix.SIGKILL);
      cable.finish();
    }
    Patience.within(TAKEOVER_LIMIT, () -> lab.observed(owner, ip, cause).newOwner(cause) != null);
    Patience.pause(AFTERMATH_MILLIS);
    Observed observed = lab.observed(owner, ip, cause);
    String heir = observed.newOwner(cause);
    Millis millis = heir == null ? Millis.NONE : observed.phases(cause, heir);
    lab.network().heal();
    lab.speaker(owner).awaitEnd(EXIT_LIMIT);
    long begun = System.nanoTime();
    lab.speaker(owner).startAgain();
    awaitOneView(begun);
    awaitRest(begun);
    return millis;
  }

  @Override
  public void close() {
    lab.close();
  }

  private void start(long begun, @Nullable Duration gap) {
    Set<String> starting = new HashSet<>();
    for (String node : lab.plan().nodes()) {
      lab.startUnwatched(node);
      if (gap != null) {
        Patience.pause(gap.toMillis());
        continue;
      }
      starting.add(node);
      while (starting.size() >= AT_ONCE) {
        starting.removeIf(each -> viewSize(each, begun) > 0);
        look(begun);
      }
    }
  }

  private void awaitOneView(long begun) {
    List<String> nodes = lab.plan().nodes();
    while (!nodes.stream().allMatch(node -> viewSize(node, begun) == nodes.size())) {
      look(begun);
    }
  }

  /** Waits until all speakers are warm, and none has logged anything for a while. */
  private void awaitRest(long begun) {
    long sinceNanos;
    do {
      sinceNanos = System.nanoTime();
      Patience.pause(REST_MILLIS);
      awaitOneView(begun);
      look(begun);
    } while (!lab.plan().nodes().stream().allMatch(node -> lab.speaker(node).hasWarmedUp())
        || Quiet.count(lab, sinceNanos, _ -> true) > 0
        || Steadiness.servedBy(lab, lab.plan().ipv4()).equals("nobody"));
  }

  private void look(long begun) {
    lab.checkAlive();
    if (System.nanoTime() - begun > limit.toNanos()) {
      List<Integer> sizes = lab.plan().nodes().stream().map(node -> viewSize(node, begun)).toList();
      throw new LabException(
          "no rest in one view after " + limit.toSeconds() + " s; the views have " + sizes);
    }
    Patience.pause(LOOK_MILLIS);
  }

  /** Returns the size of the node's latest view since then, or 0. */
  private int viewSize(String node, long since) {
    return lab.speaker(node).log().eventsSince(since).reversed().stream()
        .mapToInt(event -> event.members().size())
        .filter(size -> size > 0)
        .findFirst()
        .orElse(0);
  }

  private Service service(long since) {
    List<Probe> probes =
        lab.prober().log(lab.plan().ipv4()).since(since).stream()
            .dropWhile(probe -> probe.answer().isEmpty())
            .toList();
    long answered = probes.stream().filter(probe -> probe.answer().isPresent()).count();
    long firstNanos = probes.getFirst().answer().orElseThrow().nanos();
    return new Service((firstNanos - since) / 1e9, 100.0 * answered / probes.size());
  }
}
