package dev.starling.kube.plan.bgp;

import java.util.function.Supplier;

/**
 * A field makes a BGP object unusable. It ends the conversion of that one object, and the caller
 * reports it and goes on with the next, so that one bad object does not stop the plan. The message
 * goes to the log and the status, so it names the field and never has a password.
 */
final class InvalidObjectException extends RuntimeException {
  private final String reason;

  InvalidObjectException(String reason, String detail) {
    super(
        detail, /* cause= */ null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.reason = reason;
  }

  static InvalidObjectException invalid(String field, String why) {
    return new InvalidObjectException("invalidField", field + ": " + why);
  }

  /** Runs a validating constructor, and blames {@code field} if it refuses. */
  static <T> T checked(String field, Supplier<T> constructor) {
    try {
      return constructor.get();
    } catch (IllegalArgumentException e) {
      throw invalid(field, String.valueOf(e.getMessage()));
    }
  }

  String reason() {
    return reason;
  }

  String detail() {
    return String.valueOf(getMessage());
  }
}
