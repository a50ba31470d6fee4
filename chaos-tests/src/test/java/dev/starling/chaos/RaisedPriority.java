package dev.starling.chaos;

import dev.starling.chaos.netns.Priority;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs a class of timed tests at a raised {@link Priority}, so that other work on the machine does
 * not starve its speakers. Not for speakers in Pods: their cgroups would keep the ordinary share,
 * and the rest of the lab would starve them.
 */
public final class RaisedPriority implements BeforeAllCallback, AfterAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    if (!Priority.raise()) {
      System.out.println("no CAP_SYS_NICE: other work on this machine may fail a timed test");
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    // The other nested classes of the same test class still need it.
    if (context.getEnclosingTestClasses().isEmpty()) {
      Priority.restore();
    }
  }
}
