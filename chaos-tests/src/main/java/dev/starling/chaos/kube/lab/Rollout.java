package dev.starling.chaos.kube.lab;

import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.measure.Observed;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.observe.StreamClient;
import java.util.ArrayList;
import java.util.List;

/** Every speaker is replaced, one after the other, while the client asks. */
public final class Rollout {
  private static final long LATE_REPLY_MILLIS = 100;

  private static final int CONNECTIONS = 100;

  private final KubeLab lab;
  private final String owner;

  /** Prepares it for a steady lab. */
  public Rollout(KubeLab lab) {
    this.lab = lab;
    this.owner = lab.plan().firstOwner();
  }

  /** Runs it; the lab is steady before and after. */
  public KubeFigures.Rollout run() {
    return run(() -> {});
  }

  /** The same, with something done as soon as the rollout has begun. */
  KubeFigures.Rollout run(Runnable meanwhile) {
    lab.awaitSteadyAnew();
    List<String> ips = List.of(lab.balancedIp(), lab.plan().ipv6());
    try (var streams =
        StreamClient.echoed(lab.cluster().network().client(), ips, Echo.STREAM_PORT, CONNECTIONS)) {
      return run(meanwhile, streams);
    }
  }

  private KubeFigures.Rollout run(Runnable meanwhile, StreamClient streams) {
    List<String> before = lab.installation().pods();
    long since = lab.installation().restart();
    meanwhile.run();
    lab.installation().awaitRollout();
    double millis = Millis.between(since, System.nanoTime());
    lab.awaitSteady();
    long steady = System.nanoTime();
    List<String> replaced = new ArrayList<>(lab.installation().pods());
    replaced.removeAll(before);
    Patience.pause(LATE_REPLY_MILLIS);
    return new KubeFigures.Rollout(
        owner,
        replaced.size(),
        millis,
        moves(since, steady),
        streams.fates().size(),
        streams.broken());
  }

  private List<KubeFigures.Move> moves(long since, long steady) {
    List<KubeFigures.Move> found = new ArrayList<>();
    for (String ip : lab.plan().serviceIps()) {
      Observed observed = lab.observed(ip, since, owner);
      String standIn = observed.newOwner(since);
      found.add(
          new KubeFigures.Move(
              ip,
              standIn,
              standIn == null ? null : observed.phases(since, standIn).firstFrame(),
              standIn == null ? null : observed.home(since),
              observed.lost(since, steady)));
    }
    return found;
  }
}
