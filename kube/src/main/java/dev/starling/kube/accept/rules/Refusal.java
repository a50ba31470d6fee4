package dev.starling.kube.accept.rules;

import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.model.Violation.ObjectKey;

/**
 * A change of a pool, advertisement or BGP object that does not take effect. {@link Review} makes
 * it. The API server has already stored the change, so the user learns of the refusal only from the
 * problem in the status and the Event that are made of this record.
 *
 * @param reason one camelCase word
 */
public record Refusal(ObjectKey object, Change change, String reason, String detail) {
  /** What the user did. */
  public enum Change {
    CREATION("the new object has no effect"),
    EDIT("its last accepted version stays in force"),
    DELETION("it is deleted, but stays in force");

    private final String effect;

    Change(String effect) {
      this.effect = effect;
    }
  }

  public Refusal {
    detail = ApiStatus.oneLine(detail);
  }

  public boolean isOfPool() {
    return object.kind().equals(Configuration.POOL) || object.kind().equals(Configuration.OWN_POOL);
  }

  /** Returns the cause and the effect. */
  public String text() {
    return detail + "; " + change.effect;
  }
}
