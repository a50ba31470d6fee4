package dev.starling.kube.assign;

import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import java.util.List;

/**
 * The settings of an {@link Assigner} that do not change while it runs. They tell its watches and
 * requests where the pools and claims are, and which Services are Starling's to serve. A
 * <i>claim</i> is the Lease that reserves an IP for its Services.
 *
 * @param namespace of the speakers, and of the claims
 * @param metallbNamespace of the IPAddressPools
 * @param loadBalancerClasses with an empty text for Services without a class
 * @param events whether to post Events
 * @param remembering whether an IP stays with its Service's name; a speaker always sets it
 */
public record AssignOptions(
    String node,
    String namespace,
    String metallbNamespace,
    List<String> loadBalancerClasses,
    boolean events,
    KubeTimes times,
    boolean remembering) {

  public AssignOptions(
      String node,
      String namespace,
      String metallbNamespace,
      List<String> loadBalancerClasses,
      boolean events,
      KubeTimes times) {
    this(
        node,
        namespace,
        metallbNamespace,
        loadBalancerClasses,
        events,
        times,
        /* remembering= */ true);
  }

  String metallbPath(String resource) {
    return "/apis/metallb.io/v1beta1/namespaces/%s/%s"
        .formatted(KubeResource.encode(metallbNamespace), resource);
  }
}
