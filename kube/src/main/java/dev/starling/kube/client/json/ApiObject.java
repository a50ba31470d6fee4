package dev.starling.kube.client.json;

import dev.starling.kube.model.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * An object as read from the API server: its name and version, and the few fields that a speaker
 * keeps. An {@link ObjectReader} makes it, and a watch passes it to the store of its kind.
 *
 * <p>An object that is irrelevant or omitted still has this record, without content. If a Service
 * stops being a load balancer, for example, the store needs its name to drop the earlier state, and
 * the watch needs its version to resume after it. An omitted object has a fault, so that the
 * operator learns why it has no effect. The size lets the store stay within its share of the heap.
 *
 * @param name empty if the object is {@link ReadFault#UNREADABLE}
 * @param version its {@code resourceVersion}
 * @param kept the retained fields; null if the object is irrelevant or omitted
 * @param bytes its estimated heap size; 0 for a kind whose objects are small
 * @param fault why it is omitted, or null
 */
public record ApiObject<T>(
    ObjectName name, String version, @Nullable T kept, long bytes, @Nullable ReadFault fault) {
  /** The most labels that are read of one object. */
  public static final int LABELS_MAX = 1_000;

  /** The result of {@link #placeOf} for a resource version that is not numeric. */
  public static final long NO_PLACE = -1;

  private static final int DIGITS_MAX = 18;

  /** Creates an object that does not count against the memory limit. */
  public ApiObject(ObjectName name, String version, @Nullable T kept) {
    this(name, version, kept, 0, null);
  }

  /** Returns a placeholder for an unreadable object, whose name is unknown. */
  public static <T> ApiObject<T> unreadable() {
    return new ApiObject<>(new ObjectName("", ""), "", null, 0, ReadFault.UNREADABLE);
  }

  /** Returns a copy that is marked as omitted and has no content. */
  public ApiObject<T> without(ReadFault why) {
    return new ApiObject<>(name, version, null, 0, why);
  }

  /** Returns a copy that reuses an equal cached value, and so counts as 0 bytes. */
  public ApiObject<T> sharing(T equal) {
    return new ApiObject<>(name, version, equal, 0, null);
  }

  /**
   * Returns a resource version as a number, or {@link #NO_PLACE}. A larger one is newer: Kubernetes
   * guarantees this since 1.35, and it has always held with etcd.
   */
  public static long placeOf(String version) {
    boolean number =
        !version.isEmpty()
            && version.length() <= DIGITS_MAX
            && version.chars().allMatch(c -> c >= '0' && c <= '9');
    return number ? Long.parseLong(version) : NO_PLACE;
  }
}
