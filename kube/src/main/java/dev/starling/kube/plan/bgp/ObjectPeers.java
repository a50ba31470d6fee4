package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.frr.model.BfdProfile;
import dev.starling.kube.model.SelectorList;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.model.bgp.BgpObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the peers that MetalLB's BGPPeers and BFDProfiles give this node. Without it, a cluster
 * that comes from MetalLB would have no BGP session.
 *
 * <p>A BGPPeer that selects only other nodes is skipped before its spec is read, so that n1 fetches
 * no password of n2's router. A bad BGPPeer is reported and leaves the others alone, and its own
 * session stays as it was; see {@link LastPeers}. {@code ObjectPeersTest} shows both.
 */
final class ObjectPeers {
  private static final int MILLIS_MIN = 10;
  private static final int MILLIS_MAX = 60_000;

  private ObjectPeers() {}

  /** Returns the peers, the oldest first. */
  static List<PeerCandidate> of(Round round, Passwords passwords, LastPeers memory) {
    Map<String, PeerSpec.Profile> byName = profiles(round);
    List<PeerCandidate> found = new ArrayList<>();
    for (BgpObject object : round.objects().of(BgpKind.PEER)) {
      if (isForOtherNodes(object, round)) {
        continue;
      }
      String origin = round.titleOf(BgpKind.PEER, object);
      // An object that is deleted and created again does not inherit the session.
      found.addAll(
          memory.get(
              origin + " " + object.uid(),
              () ->
                  List.of(
                      new PeerSpec(object, round.namespace(), origin)
                          .candidate(byName, passwords::ofPeer)),
              origin,
              round.rejections()));
    }
    return found;
  }

  /** Whether the BGPPeer selects only other nodes, so that its spec and Secret are skipped. */
  private static boolean isForOtherNodes(BgpObject object, Round round) {
    SelectorList nodes =
        round.convert(BgpKind.PEER, object, spec -> spec.selectors("nodeSelectors"));
    return nodes == null || !nodes.matches(round.labels());
  }

  private static Map<String, PeerSpec.Profile> profiles(Round round) {
    Map<String, PeerSpec.Profile> byName = new HashMap<>();
    for (BgpObject object : round.objects().of(BgpKind.BFD_PROFILE)) {
      Set<String> fields = object.spec().keySet();
      PeerSpec.Profile profile =
          round.convert(
              BgpKind.BFD_PROFILE, object, spec -> new PeerSpec.Profile(profile(spec), fields));
      if (profile != null) {
        byName.put(object.name(), profile);
      }
    }
    return byName;
  }

  static BfdProfile profile(Spec spec) {
    spec.only(
        "receiveInterval",
        "transmitInterval",
        "detectMultiplier",
        "echoInterval",
        "echoMode",
        "passiveMode",
        "minimumTtl");
    BfdProfile defaults = BfdProfile.DEFAULT;
    int ttl = (int) spec.number("minimumTtl", 1, 254, 0);
    return new BfdProfile(
        millis(spec, "receiveInterval", defaults.receiveMillis()),
        millis(spec, "transmitInterval", defaults.transmitMillis()),
        (int) spec.number("detectMultiplier", 2, 255, defaults.multiplier()),
        spec.flag("echoMode"),
        millis(spec, "echoInterval", defaults.echoMillis()),
        spec.flag("passiveMode"),
        ttl == 0 ? null : ttl);
  }

  private static int millis(Spec spec, String field, int otherwise) {
    return (int) spec.number(field, MILLIS_MIN, MILLIS_MAX, otherwise);
  }
}
