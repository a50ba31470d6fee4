package dev.starling.kube.client;

import java.io.IOException;

/**
 * Sends requests to the API server. The writers depend on this interface instead of {@link
 * ApiRequests}, so that their tests can supply any reply without a server.
 */
@FunctionalInterface
public interface ApiCalls {
  /**
   * Sends a request once, and waits a bounded time for the response.
   *
   * @throws IOException if none arrives, or the thread is interrupted; the interrupt flag stays set
   */
  ApiReply send(ApiRequest request) throws IOException;
}
