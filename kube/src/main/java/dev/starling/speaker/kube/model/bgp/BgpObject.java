package dev.starling.speaker.kube.model.bgp;

import java.util.Comparator;

/**
 * A custom resource of a {@link BgpKind}, or a password Secret.
 *
 * @param created {@code metadata.creationTimestamp}, whose order as text is the order in time
 */
public record BgpObject(String name, String uid, String created, SpecValue.Members spec) {
  /** The oldest first. */
  public static final Comparator<BgpObject> BY_AGE =
      Comparator.comparing(BgpObject::created).thenComparing(BgpObject::name);

  /** In the spec of a Secret: its type. */
  public static final String SECRET_TYPE = "type";

  /** In the spec of a Secret: the entry {@code password}, decoded. */
  public static final String PASSWORD = "password";

  /** In the spec of a Secret: the entry that has this node's name, decoded. */
  public static final String NODE_PASSWORD = "nodePassword";

  /** Leaves out the spec, which may have a password. */
  @Override
  public String toString() {
    return name;
  }
}
