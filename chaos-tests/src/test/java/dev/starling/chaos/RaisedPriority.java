package dev.starling.chaos;

import dev.starling.chaos.netns.Priority;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives every {@code *IT} of this module the same raised {@link Priority}, so that neither another
 * test nor other work on the machine starves its speakers. JUnit loads it as a service.
 */
public final class RaisedPriority implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    if (context.getRequiredTestClass().getName().endsWith("IT") && !Priority.raise()) {
      System.out.println("no CAP_SYS_NICE: other work on this machine may starve the speakers");
    }
  }
}
