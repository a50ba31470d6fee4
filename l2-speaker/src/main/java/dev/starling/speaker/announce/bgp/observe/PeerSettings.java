package dev.starling.speaker.announce.bgp.observe;

import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Router;
import dev.starling.kube.write.frrk8s.rules.Delivery;
import dev.starling.status.node.RoutingStatus.Setting;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lists the value and the source of each setting of a peer, but never its password. */
final class PeerSettings {
  private static final String NONE = "none";
  private static final String LEFT_TO_FRR = "chosen by frr-k8s";

  private final Map<String, String> sources;
  private final Map<String, Setting> fields = new LinkedHashMap<>();

  private PeerSettings(Map<String, String> sources) {
    this.sources = sources;
  }

  /** Returns the settings by their names in the settings file. */
  static Map<String, Setting> of(PeerCandidate peer, Router router, @Nullable Delivery frrK8s) {
    Neighbor neighbor = peer.neighbor();
    var settings = new PeerSettings(peer.sources());
    PeerAddress address = neighbor.address();
    settings.add(address instanceof PeerAddress.Link ? "interface" : "address", address.text());
    settings.add("as", neighbor.remoteAs().text());
    settings.add("localAs", neighbor.localAs());
    settings.add("routerId", router.id());
    settings.add("port", neighbor.port());
    settings.add("source", Objects.toString(neighbor.source(), NONE));
    settings.add("holdTime", neighbor.timers().hold() + "s");
    settings.add("keepaliveTime", neighbor.timers().keepalive() + "s");
    settings.add("connectTime", neighbor.timers().connect() + "s");
    settings.add(
        "password",
        neighbor.password() == null ? NONE : "set",
        peer.sources().containsKey("password") ? "password" : "passwordFile");
    settings.add("multihop", neighbor.multihop());
    BfdProfile bfd = neighbor.bfd();
    settings.add("bfd", bfd == null ? NONE : describe(bfd));
    settings.add("gracefulRestart", neighbor.gracefulRestart());
    settings.add("dualStack", neighbor.dualStack());
    if (frrK8s != null) {
      settings.add("routerId", Objects.toString(frrK8s.routerId(), LEFT_TO_FRR));
      if (!peer.sources().containsKey("connectTime")) {
        settings.add("connectTime", LEFT_TO_FRR);
      }
    }
    return settings.fields;
  }

  /** Returns a profile in one line, such as {@code 3 x 50ms}. */
  static String describe(BfdProfile profile) {
    String intervals =
        profile.receiveMillis() == profile.transmitMillis()
            ? profile.receiveMillis() + "ms"
            : profile.receiveMillis() + "ms receive / " + profile.transmitMillis() + "ms transmit";
    return profile.multiplier()
        + " x "
        + intervals
        + (profile.echo() ? " echo " + profile.echoMillis() + "ms" : "")
        + (profile.passive() ? " passive" : "")
        + (profile.minimumTtl() == null ? "" : " minimumTtl " + profile.minimumTtl());
  }

  private void add(String name, Object value) {
    add(name, value, name);
  }

  private void add(String name, Object value, String sourceKey) {
    fields.put(name, new Setting(value.toString(), sources.getOrDefault(sourceKey, "default")));
  }
}
