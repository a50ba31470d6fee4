package dev.starling.kube.client;

/** A request to the API server. {@code path} includes the query, and {@code body} is JSON. */
public record ApiRequest(String method, String path, String contentType, String body) {
  /** Omits the body, which may contain the cluster key. */
  @Override
  public String toString() {
    return method + " " + path;
  }
}
