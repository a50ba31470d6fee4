package dev.starling.kube.client;

import java.io.IOException;

/**
 * A request was aborted because its connection was unresponsive, replaced or closed. A watch that
 * merely breaks off is routine, and is resumed quietly. This type makes the {@code Reflector}
 * report an outage instead, so that a watch does not count as healthy while nothing answers.
 */
public final class DeadConnectionException extends IOException {
  DeadConnectionException(String why) {
    super(why);
  }
}
