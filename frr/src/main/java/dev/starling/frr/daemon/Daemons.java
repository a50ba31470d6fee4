package dev.starling.frr.daemon;

import dev.starling.frr.model.Daemon;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** FRR's daemons under a guard. Each start of a daemon is without configuration. Thread-safe. */
public interface Daemons extends AutoCloseable {
  /**
   * Has exactly these daemons run from now on. Does not wait for them. Adding or removing zebra
   * restarts the other daemons, and a new port restarts bgpd.
   *
   * @param listenPort where bgpd accepts connections; 0 for nowhere
   */
  void require(Set<Daemon> daemons, int listenPort);

  /** Returns the vty socket of a daemon, which need not exist yet. The path can change. */
  Path socket(Daemon daemon);

  /** Returns why a required daemon does not run, with the remedy; null if no cause is known. */
  @Nullable String obstacle(Daemon daemon);

  /** Ends the lease like {@link #close}, but a peer with graceful restart keeps the routes. */
  default void closeForRestart() {
    close();
  }

  /** Ends the lease, and so the daemons. */
  @Override
  void close();
}
