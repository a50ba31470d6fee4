package dev.starling.speaker.serve.http;

/** A wrong query. The client gets status 400, and the message as the field {@code error}. */
public final class BadRequest extends RuntimeException {
  /** The message names the parameter and what is wrong with it. */
  public BadRequest(String message) {
    super(message);
  }
}
