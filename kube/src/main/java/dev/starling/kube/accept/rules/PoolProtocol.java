package dev.starling.kube.accept.rules;

import dev.starling.kube.model.AdvertisedPool;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.WithdrawAnnotation;
import dev.starling.kube.model.bgp.BgpKind;
import java.util.ArrayList;
import java.util.List;

/**
 * A way to announce the IPs of a pool.
 *
 * <p>An IP in use keeps its last advertisement of each protocol separately. If a pool loses its
 * L2Advertisement, its BGP routes may not reach the clients on the local network, so they are no
 * substitute. To end one protocol on purpose, the user names it in an annotation of the pool. This
 * enum links that word to the kind of advertisement; {@code IpsInUseTest} shows both.
 */
public enum PoolProtocol {
  LAYER2(WithdrawAnnotation.LAYER2, Configuration.LAYER2),
  BGP(WithdrawAnnotation.BGP, BgpKind.ADVERTISEMENT.title());

  private final String word;
  private final String kind;

  PoolProtocol(String word, String kind) {
    this.word = word;
    this.kind = kind;
  }

  /** Returns its name in {@link ModelRules#WITHDRAW_ANNOTATION}. */
  String word() {
    return word;
  }

  /** Returns the kind of its advertisements. */
  String kind() {
    return kind;
  }

  /** Whether the pool says that it has lost its advertisements of this protocol on purpose. */
  boolean isWithdrawnFrom(AdvertisedPool pool) {
    return WithdrawAnnotation.of(pool.pool()).protocols().contains(word);
  }

  /** Returns the protocols for which two pools have different advertisements. */
  static List<PoolProtocol> differing(AdvertisedPool one, AdvertisedPool other) {
    List<PoolProtocol> found = new ArrayList<>();
    if (!one.layer2().equals(other.layer2())) {
      found.add(LAYER2);
    }
    if (!one.routes().equals(other.routes())) {
      found.add(BGP);
    }
    return List.copyOf(found);
  }
}
