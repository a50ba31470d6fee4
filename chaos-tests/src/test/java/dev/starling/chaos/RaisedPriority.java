package dev.starling.chaos;

import dev.starling.chaos.netns.Priority;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs each {@code *IT} of this module at a raised {@link Priority}, so that other work on the
 * machine does not starve its speakers. Labs that run side by side keep the ordinary priority: a
 * daemon that starts a session loses the raised one, and the other lab would starve it.
 */
public final class RaisedPriority implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    if (context.getRequiredTestClass().getName().endsWith("IT")
        && !Boolean.getBoolean("starling.sideBySide")
        && !Priority.raise()) {
      System.out.println("no CAP_SYS_NICE: other work on this machine may starve the speakers");
    }
  }
}
