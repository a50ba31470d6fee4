package dev.starling.ipam.claims;

import java.util.function.Consumer;

/** Sends a request. The reply arrives in a later step, exactly once, or never after a reset. */
@FunctionalInterface
public interface Api {
  void call(Request request, Consumer<Reply> then);
}
