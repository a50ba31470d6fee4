package dev.starling.kube.deadnode.marks.rules;

/**
 * A Pod that may be marked as not ready, as the {@code targetRef} of an endpoint names it. The mark
 * includes the UID, so it cannot hit a healthy Pod that has since been created under the same name.
 */
public record PodRef(String namespace, String name, String uid) {
  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
