package dev.starling.speaker.announce.bgp.observe;

import dev.starling.core.step.problems.Problem;
import dev.starling.frr.model.Router;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.serve.log.NoteLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives log lines, problems and readiness from the BGP reports. Thread-safe. */
public final class BgpMonitor {
  private final Supplier<BgpReport> reports;
  private final BooleanSupplier settled;
  private final LongSupplier clock;
  private final NoteLog log;
  private final BgpProblems problems = new BgpProblems();
  private final BgpReadiness readiness = new BgpReadiness();

  /** A separate lock for the log, so that FRR's thread never waits for a diagnosis. */
  private final Object logging = new Object();

  private BgpReport logged = BgpReport.NONE;

  /** {@code settled} tells whether the speaker has settled. */
  public BgpMonitor(Supplier<BgpReport> reports, BooleanSupplier settled) {
    this(reports, settled, LoggerFactory.getLogger("dev.starling.speaker"), System::nanoTime);
  }

  BgpMonitor(
      Supplier<BgpReport> reports, BooleanSupplier settled, Logger logger, LongSupplier clock) {
    this.reports = reports;
    this.settled = settled;
    this.clock = clock;
    log = new NoteLog(logger);
  }

  /** Logs what has changed since the last call. */
  public void logChanges() {
    synchronized (logging) {
      BgpReport report = reports.get();
      long nowNanos = clock.getAsLong();
      log.settle(nowNanos);
      if (BgpFields.isInUse(report) || BgpFields.isInUse(logged)) {
        BgpEvents.between(logged, report).forEach(line -> log.write(line, nowNanos));
      }
      logged = report;
    }
  }

  /**
   * Returns the problems. Call it at least once a second unless {@link #isQuiet}: the calls also
   * measure how long a fault has lasted, and how long readiness has waited.
   */
  public synchronized List<Problem> poll() {
    logChanges();
    var _ = pending();
    return problems.check(reports.get(), clock.getAsLong());
  }

  /** Whether BGP is unused, and readiness has ended its wait for it. Takes no lock. */
  public boolean isQuiet() {
    BgpReport report = reports.get();
    return readiness.isDone()
        && !BgpFields.isInUse(report)
        && report.frrK8s() == null
        && report.frr().daemons().isEmpty();
  }

  /** Returns what a settled speaker waits for before it is ready, or an empty text. */
  public synchronized String pending() {
    return settled.getAsBoolean() ? readiness.check(reports.get(), clock.getAsLong()) : "";
  }

  /** Whether the speaker has settled and waits for nothing. */
  public boolean isReady() {
    return settled.getAsBoolean() && pending().isEmpty();
  }

  /** Returns the sessions and routes for the status line; empty without BGP. */
  public String summary() {
    BgpReport report = reports.get();
    if (!BgpFields.isInUse(report)) {
      return "";
    }
    var recipients = new Recipients(report);
    Router router = report.routing().router();
    List<String> parts = new ArrayList<>();
    count("BGP sessions", router.neighbors(), recipients::isEstablished, parts);
    count("static BFD", router.staticBfd(), peer -> recipients.isBfdUp(peer.address()), parts);
    count("routes announced", report.status().routes(), recipients::isDelivered, parts);
    return String.join(", ", parts);
  }

  private static <T> void count(String name, List<T> all, Predicate<T> good, List<String> out) {
    if (!all.isEmpty()) {
      out.add(name + ": " + all.stream().filter(good).count() + " of " + all.size());
    }
  }
}
