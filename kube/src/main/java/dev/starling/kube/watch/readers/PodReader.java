package dev.starling.kube.watch.readers;

import dev.starling.ipam.syntax.Limits;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.model.SpeakerPod;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads the node, the host IPs and the phase of the speakers' Pods.
 *
 * <p>These Pods tell a speaker which peers to expect, and at which addresses. A Pod stays bound to
 * a dead node, so that node still counts for the quorum. Nothing else is kept, so a container's
 * restart changes no snapshot; {@code ObjectReadersTest.ofAPodOnlyItsPlaceIsKept} shows that.
 */
public final class PodReader implements ObjectReader<SpeakerPod> {
  private static final Binder<Pod> BINDER = MetadataReader.bare().binder(Pod.class);

  private record Pod(Metadata metadata, Spec spec, Status status) {}

  private record Spec(@Nullable String nodeName) {}

  private record Status(@Nullable String hostIP, List<HostIp> hostIPs, String phase) {}

  private record HostIp(@Nullable String ip) {}

  public PodReader() {}

  @Override
  public @Nullable ApiObject<SpeakerPod> read(JsonParser json) throws IOException {
    Pod pod = BINDER.read(json);
    Status status = pod.status;
    List<String> hostIps =
        status.hostIPs.stream()
            .map(HostIp::ip)
            .filter(Objects::nonNull)
            .limit(Limits.ADDRESSES_OF_NODE)
            .toList();
    String name = pod.metadata.name().name();
    return pod.metadata.with(
        new SpeakerPod(name, pod.spec.nodeName, status.hostIP, hostIps, status.phase));
  }
}
