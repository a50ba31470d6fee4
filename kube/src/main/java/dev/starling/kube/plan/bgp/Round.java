package dev.starling.kube.plan.bgp;

import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.model.bgp.BgpObject;
import dev.starling.kube.model.bgp.BgpObjects;
import java.util.Collections;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the steps of one BGP plan have in common: the objects, this node's labels, and the list of
 * what was rejected. The steps convert objects through {@link #convert}, so that a bad object is
 * reported under its name and does not abort the plan.
 *
 * @param namespace MetalLB's
 * @param node this node's Node as last known; null if it was never seen
 */
record Round(BgpObjects objects, String namespace, @Nullable KubeNode node, Rejections rejections) {
  SortedMap<String, String> labels() {
    return node == null ? Collections.emptySortedMap() : node.labels();
  }

  String titleOf(BgpKind kind, BgpObject object) {
    return kind.title() + " " + namespace + "/" + object.name();
  }

  /** Returns the converted spec. Reports an invalid one, and returns null. */
  <T> @Nullable T convert(BgpKind kind, BgpObject object, Function<Spec, T> converter) {
    try {
      return converter.apply(Spec.of(object));
    } catch (InvalidObjectException e) {
      rejections.fault(titleOf(kind, object), e.reason(), e.detail());
      return null;
    }
  }
}
