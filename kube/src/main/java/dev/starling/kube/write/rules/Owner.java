package dev.starling.kube.write.rules;

/**
 * The node that announces a Service, or the reason why none does. It decides what is written for
 * the Service: a {@link Node} gets a status object and the Event {@code nodeAssigned}. {@link
 * Nobody} gets no object, and a Warning if an operator must act.
 */
public sealed interface Owner {
  /**
   * A node owns the Service.
   *
   * @param cause a few words on why it became the owner; empty if this speaker does not know
   * @param previous the previous owner; empty if this speaker does not know
   */
  record Node(String name, String cause, String previous) implements Owner {}

  /**
   * The Service has no owner.
   *
   * @param why the reason, in a few words
   * @param failure true for a fault that an operator must fix, such as candidates without a usable
   *     interface; false if the cluster's objects call for no owner
   */
  record Nobody(String why, boolean failure) implements Owner {}

  /** Returns whether both name the same node, whatever the cause, or the same reason for none. */
  default boolean isSameAs(Owner other) {
    return switch (this) {
      case Node(String name, _, _) -> other instanceof Node node && node.name().equals(name);
      case Nobody nobody -> nobody.equals(other);
    };
  }

  /** Returns whether the node {@code name} is the owner. */
  default boolean is(String name) {
    return this instanceof Node node && node.name().equals(name);
  }
}
