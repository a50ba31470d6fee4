package dev.starling.kube.deadnode.marks.rules;

/** A Pod, as the {@code targetRef} of an endpoint names it. */
public record PodRef(String namespace, String name, String uid) {
  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
