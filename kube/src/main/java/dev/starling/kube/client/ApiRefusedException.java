package dev.starling.kube.client;

import dev.starling.kube.client.json.ApiStatus;
import java.io.IOException;

/** The API server responded with an error status. */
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

  /** Whether retries will fail until an operator acts, as with a missing permission. */
  public boolean isFinal() {
    int code = status.code();
    return code >= CLIENT_ERRORS && code < SERVER_ERRORS && code != TIMEOUT && code != THROTTLED;
  }
}
