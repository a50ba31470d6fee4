package dev.starling.chaos;

import dev.starling.chaos.measure.Failover;
import dev.starling.chaos.measure.Fault;
import dev.starling.chaos.measure.Report;
import dev.starling.chaos.netns.BusyLoops;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.Prober;
import dev.starling.chaos.observe.StreamClient;
import dev.starling.chaos.page.OpenPages;
import dev.starling.chaos.page.PageForwarder;
import dev.starling.chaos.show.Panel;
import dev.starling.chaos.show.Screen;
import dev.starling.chaos.show.Summary;
import dev.starling.chaos.show.TextFile;
import dev.starling.chaos.show.Timeline;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/lab}: builds a lab, breaks things in it, and tells what the client noticed. */
@Command(name = "bin/lab")
public final class LabCommand implements Callable<Integer> {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int PAGES_MAX = 100;

  @Option(names = "--nodes", defaultValue = "5", paramLabel = "3..9")
  private int nodes;

  @Option(names = "--fault", paramLabel = "FAULT")
  private List<Fault> faults = new ArrayList<>();

  @Option(names = "--runs", defaultValue = "1", paramLabel = "N")
  private int runs;

  @Option(names = "--pages", paramLabel = "N")
  private int pages;

  @Option(names = "--busy")
  private boolean busy;

  @Option(names = "--hold", paramLabel = "MINUTES")
  private @Nullable Integer holdMinutes;

  @Option(names = "--stalls", paramLabel = "N")
  private @Nullable Integer stalls;

  @Option(names = "--quota", paramLabel = "MINUTES")
  private @Nullable Integer quotaMinutes;

  @Option(names = "--json", paramLabel = "FILE")
  private @Nullable Path json;

  @Option(names = "--keep")
  private boolean keep;

  @Option(names = "--speaker", paramLabel = "PROGRAM")
  private @Nullable Path speaker;

  private final Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
  private final List<Report.Start> starts = new ArrayList<>();
  private final List<Failover> results = new ArrayList<>();
  private volatile boolean interrupted;

  /** Runs the command; the exit code is the process's. */
  public static void main(String[] arguments) {
    System.exit(LabOptions.of(new LabCommand()).execute(arguments));
  }

  @Override
  public Integer call() {
    // Buffered and flushed by the screen: a panel that comes in one write does not flicker.
    OutputStream buffer =
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES);
    PrintStream out = new PrintStream(buffer, false, StandardCharsets.UTF_8);
    boolean terminal = Posix.standardOutputIsTerminal();
    if (nodes < 3 || nodes > 9 || runs < 1) {
      System.err.println("--nodes is from 3 to 9 and --runs at least 1; see bin/lab --help");
      return 2;
    }
    if (pages < 0 || pages > PAGES_MAX) {
      System.err.println("--pages is from 0 to " + PAGES_MAX + "; see bin/lab --help");
      return 2;
    }
    if (faults.contains(Fault.GRACE) && faults.contains(Fault.KILL)) {
      System.err.println("--fault grace sets restartGrace, with which --fault kill moves no IP");
      return 2;
    }
    List<Integer> counts =
        Stream.of(holdMinutes, stalls, quotaMinutes).filter(Objects::nonNull).toList();
    if (counts.stream().anyMatch(count -> count < 1 || !faults.isEmpty() || json != null)) {
      System.err.println("--hold, --stalls and --quota take 1 or more, and no --fault or --json");
      return 2;
    }
    if (faults.isEmpty() && counts.isEmpty()) {
      // Another speaker may be of a version without health checks.
      faults =
          Stream.of(Fault.values())
              .filter(f -> f != Fault.GRACE)
              .filter(f -> f != Fault.APP || speaker == null)
              .toList();
    }
    try (Screen screen = new Screen(out, terminal, System.getenv("NO_COLOR") == null)) {
      return run(screen) ? 0 : 1;
    } catch (LabException e) {
      if (!interrupted) {
        System.err.println("bin/lab: " + e.getMessage());
      }
      return 1;
    } finally {
      out.flush();
    }
  }

  private boolean run(Screen screen) {
    Path program = speaker == null ? home.resolve("bin/starling") : speaker.toAbsolutePath();
    screen.say(
        String.format(
                Locale.ROOT,
                "Building a network on this machine: %d nodes and a client on one switch.%n",
                nodes)
            .stripTrailing());
    LabSetup setup =
        LabSetup.of(nodes, home)
            .withLauncher(program)
            .with(all -> faults.contains(Fault.APP) ? all.withCheck(Plan.of(nodes)) : all)
            .with(all -> faults.contains(Fault.GRACE) ? all.with("restartGrace", "30s") : all);
    try (Lab lab = new Lab(setup)) {
      Thread hook = new Thread(() -> interrupt(screen, lab), "interrupt");
      Runtime.getRuntime().addShutdownHook(hook);
      screen.panel(new Panel(screen, lab)::lines);
      try {
        start(screen, lab);
        return measure(screen, lab);
      } finally {
        screen.panel(List::of);
        remove(hook);
        if (!interrupted) {
          finish(screen, lab);
        }
      }
    }
  }

  private void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is ending already, and the hook is at work.
      interrupted = true;
    }
  }

  private void interrupt(Screen screen, Lab lab) {
    interrupted = true;
    screen.panel(List::of);
    screen.say("Stopping; removing the lab.");
    screen.close();
    lab.close();
  }

  private void start(Screen screen, Lab lab) {
    lab.startSpeakers();
    lab.awaitJoined();
    Steadiness.await(lab);
    starts.addAll(lab.starts());
    screen.say(screen.bold("%nThe speakers are up; all were started at once.".formatted()));
    screen.say(screen.dim("  node   exec to a view of all   memory"));
    for (Report.Start start : starts) {
      screen.say(
          String.format(
              Locale.ROOT,
              "  %-5s %17s ms %7d MiB",
              start.node(),
              start.joinedMillis(),
              start.residentKib() / 1024));
    }
    screen.say(
        "%n%s owns the service IPs %s and %s. The client asks each of them every %s ms;"
            .formatted(
                screen.bold(lab.plan().firstOwner()),
                lab.plan().ipv4(),
                lab.plan().ipv6(),
                Prober.INTERVAL_MILLIS));
    screen.say("its cable is watched by a capture that shares nothing with the speakers.");
  }

  /** Returns false after a false failover. */
  private boolean measure(Screen screen, Lab lab) {
    try (BusyLoops _ = busy ? new BusyLoops(lab.network().client()) : null;
        OpenPages open = lab.openPages(pages)) {
      boolean held = holdMinutes == null || new QuietRun(lab, screen).run(holdMinutes);
      held &= stalls == null || new LateOwner(lab, screen).stall(stalls);
      held &= quotaMinutes == null || new LateOwner(lab, screen).throttle(quotaMinutes);
      for (int run = 1; run <= runs; run++) {
        for (Fault fault : faults) {
          experiment(screen, lab, fault, run);
        }
      }
      if (pages > 0) {
        OpenPages.Counts counts = open.counts();
        screen.say(
            "%nOpen pages: %s, with %s answers and %s errors; the slowest request took %s ms."
                .formatted(pages, counts.answers(), counts.errors(), counts.slowestMillis()));
      }
      return held;
    }
  }

  private void experiment(Screen screen, Lab lab, Fault fault, int run) {
    String count = runs == 1 ? "" : String.format(Locale.ROOT, " (%d of %d)", run, runs);
    screen.say("%n%s%s: %s".formatted(screen.bold(fault.word()), count, fault.story()));
    if (!fault.isBrief()) {
      show(screen, new Experiment(lab, fault).run());
      return;
    }
    try (StreamClient ipv4 = lab.openConnections(lab.plan().ipv4(), LateOwner.CONNECTIONS);
        StreamClient ipv6 = lab.openConnections(lab.plan().ipv6(), LateOwner.CONNECTIONS)) {
      Timeline timeline = show(screen, new Experiment(lab, fault).run());
      screen.say(timeline.resetRow(ipv4.broken(), ipv6.broken(), LateOwner.CONNECTIONS));
    }
  }

  private Timeline show(Screen screen, List<Failover> both) {
    results.addAll(both);
    Timeline timeline = new Timeline(screen, both.getFirst(), both.getLast());
    screen.say(String.join("\n", timeline.lines()));
    return timeline;
  }

  /** Also after a failure: what was measured until then is worth as much. */
  private void finish(Screen screen, Lab lab) {
    Report report = new Report(nodes, Prober.INTERVAL_MILLIS, starts, results);
    if (!results.isEmpty()) {
      summarise(screen, report);
    }
    if (keep) {
      lab.keep();
      screen.say(
          PageForwarder.offer(lab.plan().nodes().stream().map(lab.network()::node).toList()));
      screen.say(howToLookAround(lab));
    }
  }

  private void summarise(Screen screen, Report report) {
    String title =
        runs > 1
            ? String.format(
                Locale.ROOT, "%nMedians of %d runs, in milliseconds after the fault", runs)
            : "\nAll at a glance, in milliseconds after the fault";
    screen.say(screen.bold(title));
    screen.say(String.join("\n", Summary.lines(screen, report)));
    if (runs > 1) {
      screen.say(screen.bold("\nThe first announcement, in milliseconds after the fault"));
      screen.say(String.join("\n", Summary.percentiles(screen, report)));
    }
    if (json != null) {
      TextFile.write(json, report.toJson());
      screen.say("%nThe figures are in %s.".formatted(json));
    }
  }

  private String howToLookAround(Lab lab) {
    String node = lab.network().node("n1").name();
    String client = lab.network().client().name();
    return """

        The cluster stays up. To look around (as root):
          ip netns exec %1$s bin/starling status
          ip netns exec %1$s bin/starling why %3$s
          ip netns exec %2$s ping %3$s
          ip netns exec %2$s tcpdump -ni eth0 'arp or icmp6'
          tail -f %4$s
        To remove it:
          bin/lab --down"""
        .formatted(node, client, lab.plan().ipv4(), lab.files().log("n1"));
  }
}
