package dev.starling.kube.model.bgp;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What is known of the objects for BGP. {@code BgpSource} publishes it, and the BGP planner reads
 * it. Each watch has a key: {@link BgpKind#resource}, or {@code ObjectName.secretKey} for one
 * Secret.
 *
 * <p>A watch without an answer differs from one with an empty list. Otherwise a Secret that is
 * still being fetched would be reported as missing, and a kind that cannot be read would look as if
 * all its objects were deleted.
 *
 * @param known the objects of each watch; a watch that has no answer yet is missing
 * @param errors why a watch is missing, if it has failed
 */
public record BgpObjects(
    SortedMap<String, List<BgpObject>> known, SortedMap<String, String> errors) {
  public static final BgpObjects NONE = new BgpObjects(new TreeMap<>(), new TreeMap<>());

  public BgpObjects {
    known = Collections.unmodifiableSortedMap(new TreeMap<>(known));
    errors = Collections.unmodifiableSortedMap(new TreeMap<>(errors));
  }

  /** Returns the objects of a kind, the oldest first. */
  public List<BgpObject> of(BgpKind kind) {
    return known.getOrDefault(kind.resource(), List.of()).stream()
        .sorted(BgpObject.BY_AGE)
        .toList();
  }
}
