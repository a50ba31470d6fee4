package dev.starling.speaker.config;

import java.util.List;

/** Converts the settings to the released records, which take no new component. */
public final class ReleasedViews {
  private ReleasedViews() {}

  /** Returns the part of the settings that released callers know. */
  public static SpeakerConfig of(SpeakerSettings all) {
    SpeakerSettings.Detection detection = all.detection();
    return new SpeakerConfig(
        all.node(),
        all.bind(),
        all.port(),
        all.cluster(),
        all.peers().stream().map(it -> new SpeakerConfig.Peer(it.name(), it.address())).toList(),
        all.oneNodeCluster(),
        all.keyFile(),
        all.kubernetes() == null ? null : kubernetes(all.kubernetes()),
        all.services().stream().map(ReleasedViews::service).toList(),
        all.witness(),
        all.drain(),
        new SpeakerConfig.Detection(
            detection.interval(), detection.timeout(), detection.observers()),
        all.settle(),
        all.realtime(),
        all.http().address());
  }

  private static SpeakerConfig.Service service(ServiceSettings all) {
    return new SpeakerConfig.Service(
        all.name(), all.ips(), all.interfaces(), all.nodes(), policy(all.unique()));
  }

  private static KubernetesConfig kubernetes(KubernetesSection all) {
    KubernetesSection.NodeStates nodes = all.nodeStates();
    return new KubernetesConfig(
        all.namespace(),
        all.kubeconfig(),
        all.metallbNamespace(),
        all.podSelector(),
        all.secret(),
        all.loadBalancerClasses().getFirst(),
        new KubernetesConfig.NodeStates(
            nodes.ignoreExcludeLabel(), nodes.notReady(), nodes.outOfService(), nodes.cordoned()),
        all.drainAnnotation(),
        all.excludeInterfaces(),
        all.pools().stream().map(ReleasedViews::pool).toList(),
        all.status(),
        all.events(),
        all.cacheFile(),
        all.autoRotate());
  }

  private static KubernetesConfig.Pool pool(KubernetesSection.Pool all) {
    return new KubernetesConfig.Pool(
        all.name(), all.addresses(), all.interfaces(), policy(all.unique()));
  }

  private static SpeakerConfig.Policy policy(boolean unique) {
    return unique ? SpeakerConfig.Policy.UNIQUE : SpeakerConfig.Policy.AVAILABLE;
  }

  /** Returns those of the {@link RestartKeys} that the released record compares itself. */
  static List<String> restartNeeded(SpeakerSettings was, SpeakerSettings next) {
    return of(was).restartNeeded(of(next));
  }
}
