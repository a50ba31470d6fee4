package dev.starling.core.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The annotations by which a record component differs from a plain JSON field of its name. */
public final class JsonField {
  /** Omits the field if the component is null. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface OmitNull {}

  /** Omits the field if the component is null, false, or an empty string, list or map. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface OmitEmpty {}

  /**
   * Puts the fields of a record into the enclosing object. A {@code Nullable} record is read as
   * null if none of its fields is there.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Inline {}

  /** Never writes the component, and reads it as absent. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Ignore {}

  /** Writes only the first elements of a list. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Limit {
    int value();
  }

  /** Names a field whose name is no Java identifier. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Name {
    String value();
  }

  /**
   * Places a component of a feature's record after this field of the shared record, or where that
   * field would be if it is omitted. Without it, the component comes last. See the status's {@code
   * FeatureFields}.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface After {
    String value();
  }

  private JsonField() {}
}
