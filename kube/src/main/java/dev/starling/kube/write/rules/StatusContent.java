package dev.starling.kube.write.rules;

import dev.starling.kube.model.ObjectName;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a status object should say: that this node announces a Service, and where. {@link Statuses}
 * keeps one for each Service that this speaker owns, and writes it unless the API server {@link
 * #isIn has it already}.
 *
 * @param node the Service's owner
 * @param interfaces the interfaces on which it is announced, or empty for all; for BGP, the peers
 * @param pod the owner's Pod, or null if it is not known yet
 */
public record StatusContent(
    ObjectName service, String node, SortedSet<String> interfaces, @Nullable OwnerPod pod) {
  public StatusContent {
    interfaces = Collections.unmodifiableSortedSet(new TreeSet<>(interfaces));
  }

  /** Returns the name of the {@code ServiceL2Status}. */
  public String name() {
    return StatusNames.name(service, nodeLabel());
  }

  /** Returns the value of the label {@code metallb.io/node}. */
  public String nodeLabel() {
    return StatusNames.label(node);
  }

  /** Returns the object as the API server has it after this content is written. */
  public SeenStatus asSeen(AnnouncingProtocol protocol, String uid, String resourceVersion) {
    SortedSet<String> pods = new TreeSet<>();
    if (pod != null) {
      pods.add(pod.uid());
    }
    SeenStatus.Told told = new SeenStatus.Told(service, node, interfaces);
    return new SeenStatus(
        protocol.objectName(this), uid, resourceVersion, service, nodeLabel(), told, pods);
  }

  /** Returns whether {@code seen} already has this content, so that no write is needed. */
  public boolean isIn(SeenStatus seen) {
    return seen.service().equals(service)
        && seen.nodeLabel().equals(nodeLabel())
        && seen.told().equals(new SeenStatus.Told(service, node, interfaces))
        && (pod == null || seen.podUids().contains(pod.uid()));
  }
}
