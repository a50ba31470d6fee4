package dev.starling.speaker.apps.hooks;

import dev.starling.core.health.HostState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Hides the reported states from the next speaker while the unit has daemons. systemd kills those
 * with this speaker, so the next one must run {@code onStateChange} again to start them.
 */
public final class DaemonAwareStates implements ReportedStates {
  private final ReportedStates stored;
  private final BooleanSupplier daemons;
  private final Map<String, HostState> hidden = new ConcurrentHashMap<>();

  public DaemonAwareStates(ReportedStates stored) {
    this(stored, UnitDaemons::exist);
  }

  DaemonAwareStates(ReportedStates stored, BooleanSupplier daemons) {
    this.stored = stored;
    this.daemons = daemons;
  }

  @Override
  public HostState get(String service) {
    return hidden.getOrDefault(service, stored.get(service));
  }

  @Override
  public synchronized void put(String service, HostState state) {
    if (state != HostState.STOPPED && daemons.getAsBoolean()) {
      hidden.put(service, state);
      stored.put(service, HostState.STOPPED);
    } else {
      stored.put(service, state);
      hidden.remove(service);
    }
  }

  /** Stores the states after all if the processes have ended, as those that deliver mail do. */
  public synchronized void beforeExit() {
    if (!hidden.isEmpty() && !daemons.getAsBoolean()) {
      hidden.forEach(stored::put);
    }
    stored.flush();
  }
}
