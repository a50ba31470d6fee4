package dev.starling.kube.client.json;

import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Collects the {@code metadata} of an object while the object is parsed. */
public final class Metadata {
  private final Predicate<String> labelWanted;
  private final Predicate<String> annotationWanted;
  private final @Nullable Interner<String> shared;
  private String namespace = "";
  private String name = "";
  private String uid = "";
  private String created = "";
  private String version = "";
  private int generation;
  private SortedMap<String, String> labels = Collections.emptySortedMap();
  private SortedMap<String, String> annotations = Collections.emptySortedMap();
  private boolean tooManyLabels;
  private List<String> finalizers = List.of();
  private boolean deleted;

  private Metadata(
      Predicate<String> labelWanted,
      Predicate<String> annotationWanted,
      @Nullable Interner<String> shared) {
    this.labelWanted = labelWanted;
    this.annotationWanted = annotationWanted;
    this.shared = shared;
  }

  /** Keeps the matching labels, and no annotations. */
  public static Metadata withLabel(Predicate<String> labelWanted) {
    return new Metadata(labelWanted, _ -> false, null);
  }

  /** Keeps the matching annotations, and no labels. */
  public static Metadata withAnnotation(Predicate<String> annotationWanted) {
    return new Metadata(_ -> false, annotationWanted, null);
  }

  public static Metadata bare() {
    return withLabel(_ -> false);
  }

  /** Keeps all labels, and the matching annotations. */
  public static Metadata whole(Predicate<String> annotationWanted, Interner<String> shared) {
    return new Metadata(_ -> true, annotationWanted, shared);
  }

  /** Reads the metadata of a whole object, and skips the rest. */
  public void read(JsonParser json) throws IOException {
    JsonStream.object(json, JsonStream.in("metadata", this::field));
  }

  /** Reads the metadata of a whole object, and hands on its other fields. */
  public void read(JsonParser json, JsonStream.Field others) throws IOException {
    JsonStream.object(
        json,
        (key, value) -> {
          if (key.equals("metadata")) {
            JsonStream.object(value, this::field);
          } else {
            others.read(key, value);
          }
        });
  }

  /** Reads the metadata of a whole object, and hands on the fields of its spec and status. */
  public void read(JsonParser json, JsonStream.Field spec, JsonStream.Field status)
      throws IOException {
    read(
        json,
        (key, value) -> {
          switch (key) {
            case "spec" -> JsonStream.object(value, spec);
            case "status" -> JsonStream.object(value, status);
            default -> {}
          }
        });
  }

  private void field(String field, JsonParser json) throws IOException {
    switch (field) {
      case "namespace" -> namespace = JsonStream.textOrEmpty(json);
      case "name" -> name = JsonStream.textOrEmpty(json);
      case "uid" -> uid = JsonStream.textOrEmpty(json);
      case "creationTimestamp" -> created = JsonStream.textOrEmpty(json);
      case "resourceVersion" -> version = JsonStream.textOrEmpty(json);
      case "finalizers" -> finalizers = JsonStream.texts(json);
      case "deletionTimestamp" -> deleted = !JsonStream.textOrEmpty(json).isEmpty();
      case "generation" -> generation = JsonStream.number(json, 0);
      case "labels" -> readLabels(json);
      case "annotations" -> annotations = JsonStream.map(json, annotationWanted);
      default -> {}
    }
  }

  private void readLabels(JsonParser json) throws IOException {
    SortedMap<String, String> read = new TreeMap<>();
    JsonStream.object(
        json,
        (key, value) -> {
          String text = labelWanted.test(key) ? JsonStream.text(value) : null;
          if (text == null) {
            return;
          }
          if (read.size() < ApiObject.LABELS_MAX) {
            read.put(one(key), one(text));
          } else {
            tooManyLabels = true;
          }
        });
    labels = read;
  }

  private String one(String text) {
    return shared == null ? text : shared.one(text);
  }

  public ObjectName name() {
    return new ObjectName(namespace, name);
  }

  public String uid() {
    return uid;
  }

  public String created() {
    return created;
  }

  /** The finalizers that a deletion waits for; none if the object is not being deleted. */
  public List<String> awaitedFinalizers() {
    return deleted ? finalizers : List.of();
  }

  public int generation() {
    return generation;
  }

  public String version() {
    return version;
  }

  public SortedMap<String, String> labels() {
    return labels;
  }

  /** Whether {@link #labels} lacks some, because the object has too many. */
  public boolean hasTooManyLabels() {
    return tooManyLabels;
  }

  public SortedMap<String, String> annotations() {
    return annotations;
  }

  /** Returns the estimated heap size of the metadata, including the fixed cost of an object. */
  public long bytes() {
    long texts = Weight.of(namespace) + Weight.of(name) + Weight.of(uid) + Weight.of(annotations);
    long ofLabels = shared == null ? Weight.of(labels) : Weight.ofShared(labels, shared);
    return Weight.OBJECT + texts + ofLabels;
  }

  /** Like {@link #with(Object, long)}, for an object whose size is not counted. */
  public <T> @Nullable ApiObject<T> with(@Nullable T kept) {
    return with(kept, 0);
  }

  /** Wraps {@code kept} with this name and version. Returns null if the object has no name. */
  public <T> @Nullable ApiObject<T> with(@Nullable T kept, long bytes) {
    if (name.isEmpty()) {
      return null;
    }
    if (kept == null) {
      return new ApiObject<>(name(), version, null);
    }
    ApiObject<T> object = new ApiObject<>(name(), version, kept, bytes, null);
    return tooManyLabels ? object.without(ReadFault.TOO_MANY_LABELS) : object;
  }
}
