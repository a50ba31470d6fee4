package dev.starling.kube.write.rules;

import dev.starling.kube.model.ObjectName;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A status object as the API server has it, written by any speaker or by MetalLB. {@link Statuses}
 * compares it with the desired {@link StatusContent}, to see whether it must be written or deleted.
 * A missing string is empty.
 *
 * @param service the Service that its labels name
 * @param nodeLabel the label {@code metallb.io/node}
 * @param told its field {@code status}
 * @param podUids the UIDs in its {@code ownerReferences}
 */
public record SeenStatus(
    String name,
    String uid,
    String resourceVersion,
    ObjectName service,
    String nodeLabel,
    Told told,
    SortedSet<String> podUids) {
  /**
   * The field {@code status}.
   *
   * @param interfaces empty for all; of a {@code ServiceBGPStatus}, its peers
   */
  public record Told(ObjectName service, String node, SortedSet<String> interfaces) {
    public Told {
      interfaces = Collections.unmodifiableSortedSet(new TreeSet<>(interfaces));
    }
  }

  public SeenStatus {
    podUids = Collections.unmodifiableSortedSet(new TreeSet<>(podUids));
  }

  /** Returns whether a Starling speaker wrote the object. MetalLB's objects have random names. */
  public boolean isOurs() {
    return Stream.of(AnnouncingProtocol.values())
        .anyMatch(each -> name.equals(each.objectName(service, nodeLabel)));
  }
}
