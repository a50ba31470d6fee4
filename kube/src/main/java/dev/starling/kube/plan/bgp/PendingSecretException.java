package dev.starling.kube.plan.bgp;

/**
 * A peer's Secret has been asked for, and the API server has not answered yet. This is no fault,
 * since a Secret is watched only after a plan has named it. The peer stays as it was, and the
 * answer causes another plan. As an {@link InvalidObjectException}, each new password would be
 * reported as an error for a moment.
 */
final class PendingSecretException extends RuntimeException {
  PendingSecretException() {
    super(
        /* message= */ null,
        /* cause= */ null,
        /* enableSuppression= */ false,
        /* writableStackTrace= */ false);
  }
}
