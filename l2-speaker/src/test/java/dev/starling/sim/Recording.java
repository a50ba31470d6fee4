package dev.starling.sim;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Owners;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Watches one IP of a simulated cluster, and makes a {@link Transcript} of what happens to it. */
final class Recording {
  /** A shorter state depends on the moment of a sample, and no client notices it. */
  private static final long NOTICED_MILLIS = 60;

  private record Entry(long millis, String text) {}

  private final Cluster cluster;
  private final List<Entry> entries = new ArrayList<>();
  private final List<State> states =
      List.of(new State("owner", this::ownerOn), new State("answers", this::answerOf));

  /** One fact, as all hosts together have it. */
  private final class State {
    private final String name;
    private final Function<SimNode, @Nullable String> ofHost;
    private String recorded = "";
    private String value = "";
    private long sinceMillis;

    State(String name, Function<SimNode, @Nullable String> ofHost) {
      this.name = name;
      this.ofHost = ofHost;
    }

    void sample() {
      List<String> parts = cluster.nodes.stream().map(ofHost).filter(it -> it != null).toList();
      String next = parts.isEmpty() ? "none" : String.join(", ", parts);
      if (!next.equals(value)) {
        value = next;
        sinceMillis = nowMillis();
      }
      if (!value.equals(recorded)
          && (recorded.isEmpty() || nowMillis() - sinceMillis >= NOTICED_MILLIS)) {
        recorded = value;
        entries.add(new Entry(sinceMillis, name + ": " + value));
      }
    }
  }

  private final long startNanos;
  private final ServiceIp ip;

  /** Begins with the present state. The caller must then {@link #sample} at each tick. */
  Recording(Cluster cluster, ServiceIp ip) {
    this.cluster = cluster;
    this.ip = ip;
    startNanos = cluster.nowNanos();
    cluster.reader = text -> entries.add(new Entry(nowMillis(), text));
    sample();
  }

  private long nowMillis() {
    return (cluster.nowNanos() - startNanos) / 1_000_000;
  }

  void sample() {
    states.forEach(State::sample);
  }

  /** A speaker that runs or is frozen, and is the owner by its own election. */
  private @Nullable String ownerOn(SimNode node) {
    Owners owners = node.alive ? node.speaker.owners() : null;
    return owners != null && node.name.equals(owners.byIp().get(ip)) ? node.name : null;
  }

  /** The reply that a client's ARP request gets from this host. */
  private @Nullable String answerOf(SimNode node) {
    if (!cluster.faults.hearsClient(node.index)) {
      return null;
    }
    if (node.answers(ip, cluster.nowNanos())) {
      return node.name;
    }
    MacAddress mac = node.holds(ip, cluster.nowNanos());
    return mac == null ? null : node.name + " for " + cluster.segment.nodeWith(mac).name;
  }

  Transcript transcript() {
    List<Transcript.Line> lines = new ArrayList<>();
    long stepMillis = 0;
    for (Entry entry : entries.stream().sorted(Comparator.comparingLong(Entry::millis)).toList()) {
      var line = new Transcript.Line(entry.millis - stepMillis, entry.text);
      lines.add(line);
      stepMillis = line.isStep() ? entry.millis : stepMillis;
    }
    return new Transcript(lines);
  }
}
