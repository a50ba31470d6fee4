package dev.starling.kube.plan.bgp;

/** A Secret has been asked for, and the API server has not answered yet. This is no fault. */
final class PendingSecretException extends RuntimeException {
  PendingSecretException() {
    super(null, null, false, false);
  }
}
