package dev.starling.kube.client.json;

import dev.starling.kube.model.ObjectName;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link MetadataReader} keeps of an object's {@code metadata}. A reader of objects builds
 * its own record from it, and returns that through {@link #with}.
 *
 * @param created the {@code creationTimestamp}
 * @param version the {@code resourceVersion}
 * @param awaitedFinalizers those that a deletion waits for; none if the object is not being deleted
 * @param hasTooManyLabels whether {@code labels} lacks some, because the object has too many
 * @param notedAnnotations see {@link MetadataReader#noting}
 * @param bytes the estimated heap size, with the fixed cost of an object, but without the
 *     finalizers and the noted annotations
 */
public record Metadata(
    ObjectName name,
    String uid,
    String created,
    String version,
    int generation,
    List<String> awaitedFinalizers,
    SortedMap<String, String> labels,
    boolean hasTooManyLabels,
    SortedMap<String, String> annotations,
    List<String> notedAnnotations,
    long bytes) {

  /** Like {@link #with(Object, long)}, for an object whose size is not counted. */
  public <T> @Nullable ApiObject<T> with(@Nullable T kept) {
    return with(kept, 0);
  }

  /**
   * Wraps {@code kept} with this name and version. Returns null if the object has no name. An
   * object with too many labels is omitted, since a selector may ask for one that was not read.
   */
  public <T> @Nullable ApiObject<T> with(@Nullable T kept, long keptBytes) {
    if (name.name().isEmpty()) {
      return null;
    }
    if (kept == null) {
      return new ApiObject<>(name, version, null);
    }
    ApiObject<T> object = new ApiObject<>(name, version, kept, keptBytes, null);
    return hasTooManyLabels ? object.without(ReadFault.TOO_MANY_LABELS) : object;
  }
}
