package dev.starling.chaos;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Classes that share one lab of five speakers with the standard settings. A JVM has one lab at a
 * time, so each of them needs an {@link Order} from {@link #AFTER_OTHERS} on.
 */
abstract class SharedLabCase extends ChaosCase {
  static final int AFTER_OTHERS = Order.DEFAULT + 1;

  private static @Nullable Lab shared;

  /** JUnit closes what is in the root store after the last class. */
  @RegisterExtension
  static final BeforeAllCallback CLOSER =
      context ->
          context
              .getRoot()
              .getStore(ExtensionContext.Namespace.GLOBAL)
              .put(SharedLabCase.class, (AutoCloseable) SharedLabCase::closeShared);

  @Override
  protected final LabSetup setup() {
    return LabSetup.of(5, Needs.lab()).withObserver();
  }

  @Override
  final Lab openLab() {
    if (shared == null) {
      shared = super.openLab();
    }
    return shared;
  }

  @Override
  final void releaseLab(boolean steady) {
    if (!steady) {
      closeShared();
    }
  }

  private static void closeShared() {
    Lab last = shared;
    shared = null;
    if (last != null) {
      last.close();
    }
  }
}
