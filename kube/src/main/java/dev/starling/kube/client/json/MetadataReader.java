package dev.starling.kube.client.json;

import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads the {@code metadata} of objects, with only the labels and annotations that the caller asks
 * for.
 *
 * <p>An object's author chooses its labels and annotations. One annotation may take 256 KiB, and
 * {@code kubectl apply} stores a copy of the whole object in one. If a speaker kept them all, a few
 * hundred Services could fill its heap. So this reader tests each key before it reads the value,
 * and reads at most {@value ApiObject#LABELS_MAX} labels. {@code LabelsTest} shows that limit.
 */
public final class MetadataReader {
  private static final Notes NO_NOTES = new Notes(_ -> false, 0);

  private final Predicate<String> labelWanted;
  private final Predicate<String> annotationWanted;
  private final Notes notes;
  private final @Nullable Interner<String> shared;
  private final Binder<Fields> fields =
      Binder.of(Fields.class)
          .with(Labels.class, this::labels)
          .with(Annotations.class, this::annotations);
  private final Binder<AnyObject> objects = binder(AnyObject.class);

  private record AnyObject(Metadata metadata) {}

  private record Fields(
      String namespace,
      String name,
      String uid,
      String creationTimestamp,
      String resourceVersion,
      int generation,
      List<String> finalizers,
      String deletionTimestamp,
      Labels labels,
      Annotations annotations) {}

  private record Labels(SortedMap<String, String> kept, boolean tooMany) {}

  private record Annotations(SortedMap<String, String> kept, List<String> noted) {}

  private record Notes(Predicate<String> wanted, int countMax) {}

  private MetadataReader(
      Predicate<String> labelWanted,
      Predicate<String> annotationWanted,
      Notes notes,
      @Nullable Interner<String> shared) {
    this.labelWanted = labelWanted;
    this.annotationWanted = annotationWanted;
    this.notes = notes;
    this.shared = shared;
  }

  /** Keeps no labels and no annotations. */
  public static MetadataReader bare() {
    return withLabel(_ -> false);
  }

  /** Keeps the matching labels, and no annotations. */
  public static MetadataReader withLabel(Predicate<String> wanted) {
    return new MetadataReader(wanted, _ -> false, NO_NOTES, null);
  }

  /** Keeps the matching annotations, and no labels. */
  public static MetadataReader withAnnotation(Predicate<String> wanted) {
    return new MetadataReader(_ -> false, wanted, NO_NOTES, null);
  }

  /**
   * Keeps all labels, and the matching annotations. Many objects have the same labels, so they
   * share the strings. Such a reader is for one thread.
   */
  public static MetadataReader whole(Predicate<String> annotationWanted, Interner<String> shared) {
    return new MetadataReader(_ -> true, annotationWanted, NO_NOTES, shared);
  }

  /** Returns a reader that also keeps the first matching keys of annotations, without values. */
  public MetadataReader noting(Predicate<String> wanted, int countMax) {
    return new MetadataReader(labelWanted, annotationWanted, new Notes(wanted, countMax), shared);
  }

  /** Returns a binder for a record with the component {@code Metadata metadata}. */
  public <T extends Record> Binder<T> binder(Class<T> type) {
    return Binder.of(type).with(Metadata.class, json -> metadata(fields.read(json)));
  }

  /** Reads a whole object, and skips all but its metadata. */
  public Metadata readObject(JsonParser json) throws IOException {
    return objects.read(json).metadata();
  }

  private Metadata metadata(Fields read) {
    SortedMap<String, String> labels = read.labels.kept;
    long bytes =
        Weight.OBJECT
            + Weight.of(read.namespace)
            + Weight.of(read.name)
            + Weight.of(read.uid)
            + Weight.of(read.annotations.kept)
            + (shared == null ? Weight.of(labels) : Weight.ofShared(labels, shared));
    return new Metadata(
        new ObjectName(read.namespace, read.name),
        read.uid,
        read.creationTimestamp,
        read.resourceVersion,
        read.generation,
        read.deletionTimestamp.isEmpty() ? List.of() : read.finalizers,
        labels,
        read.labels.tooMany,
        read.annotations.kept,
        read.annotations.noted,
        bytes);
  }

  private Labels labels(JsonParser json) throws IOException {
    SortedMap<String, String> kept = new TreeMap<>();
    boolean[] tooMany = {false};
    JsonStream.object(
        json,
        (key, value) -> {
          String text = labelWanted.test(key) ? JsonStream.text(value) : null;
          if (text != null && kept.size() < ApiObject.LABELS_MAX) {
            kept.put(one(key), one(text));
          } else if (text != null) {
            tooMany[0] = true;
          }
        });
    return new Labels(kept, tooMany[0]);
  }

  private String one(String text) {
    return shared == null ? text : shared.one(text);
  }

  private Annotations annotations(JsonParser json) throws IOException {
    List<String> noted = new ArrayList<>();
    SortedMap<String, String> kept =
        JsonStream.map(
            json,
            key -> {
              if (noted.size() < notes.countMax && notes.wanted.test(key)) {
                noted.add(key);
              }
              return annotationWanted.test(key);
            });
    return new Annotations(kept, noted);
  }
}
