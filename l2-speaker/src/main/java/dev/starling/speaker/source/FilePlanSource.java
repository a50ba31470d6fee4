package dev.starling.speaker.source;

import dev.starling.core.Event;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.membership.Peer;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.plan.FilePlan;
import dev.starling.settings.plan.PlanTargets;
import java.util.List;

/** Takes the peers and the services from the settings file. */
public final class FilePlanSource implements PlanSource {
  private final SpeakerSettings first;
  private final PlanTargets targets;
  private Peering peering = Peering.NONE;

  public FilePlanSource(SpeakerSettings first, PlanTargets targets) {
    this.first = first;
    this.targets = targets;
  }

  /** The membership was created with the first peers, so the join can begin at once. */
  @Override
  public void start() {
    targets.join().run();
    post(first);
  }

  @Override
  public void reconfigure(SpeakerSettings changed) {
    targets.expect().accept(peers(changed));
    post(changed);
  }

  private synchronized void post(SpeakerSettings config) {
    Event.PlanChanged plan = FilePlan.of(config, peering);
    peering = plan.bgp().peering();
    targets.plans().accept(plan);
  }

  /** Returns the peers that the file names. */
  public static List<Peer> peers(SpeakerSettings config) {
    return config.peers().stream().map(peer -> new Peer(peer.name(), peer.address())).toList();
  }
}
