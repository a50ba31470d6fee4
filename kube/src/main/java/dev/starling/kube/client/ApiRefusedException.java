package dev.starling.kube.client;

import dev.starling.kube.client.json.ApiStatus;
import java.io.IOException;

/**
 * The API server has responded with an error status. Unlike any other {@code IOException} of a
 * request, it proves that the server is reachable. Callers need that difference: a missing
 * permission is reported as such and not as an outage, a 404 may mean a missing CRD, and a 410
 * calls for a new list.
 */
public final class ApiRefusedException extends IOException {
  private static final int CLIENT_ERRORS = 400;
  private static final int SERVER_ERRORS = 500;
  private static final int TIMEOUT = 408;
  private static final int THROTTLED = 429;

  private final transient ApiStatus status;

  public ApiRefusedException(ApiStatus status) {
    super(
        status.text().startsWith(Integer.toString(status.code()))
            ? status.text()
            : status.code() + " " + status.text());
    this.status = status;
  }

  public ApiStatus status() {
    return status;
  }

  /** Whether the same request would be refused again, as with a missing permission. */
  public boolean isFinal() {
    int code = status.code();
    return isClientError() && code != TIMEOUT && code != THROTTLED;
  }

  /** Whether the code is 4xx. A 5xx may come from a proxy that does not reach the server. */
  public boolean isClientError() {
    return status.code() >= CLIENT_ERRORS && status.code() < SERVER_ERRORS;
  }
}
