package dev.starling.chaos.bgp;

import dev.starling.chaos.LabOptions;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.Traffic;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.page.PageForwarder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** {@code bin/lab --bgp}: three nodes announce to a router, and one of them fails in each way. */
@CommandLine.Command(name = "bin/lab --bgp")
public final class BgpLabCommand implements Callable<Integer> {
  private static final int NODES = 3;
  private static final int INTERVAL_MILLIS = 10;
  private static final String VICTIM = "n1";

  @Option(names = "--bgp")
  boolean selected;

  @Option(names = "--fault", paramLabel = "FAULT")
  private List<BgpFault> faults = new ArrayList<>();

  @Option(names = "--detection", defaultValue = "bfd", paramLabel = "bfd|fast|hold")
  private Detection detection = Detection.BFD;

  @Option(names = "--runs", paramLabel = "N")
  private int runs = 1;

  @Option(names = "--keep")
  private boolean keep;

  /** Runs the command. The exit code is 1 if the lab failed, and 2 for wrong options. */
  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return LabOptions.of(new BgpLabCommand());
  }

  @Override
  public Integer call() {
    if (runs < 1) {
      System.err.println("--runs is at least 1; see bin/lab --help");
      return 2;
    }
    Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
    System.out.println(
        "Building a network: three nodes, a router with BIRD, and a client behind it.");
    try (BgpLab lab = new BgpLab(home, NODES, Router::bird, BgpLab.IPS)) {
      StarlingSpeakers speakers = new StarlingSpeakers(lab);
      try {
        start(lab, speakers);
        for (int run = 0; run < runs; run++) {
          for (BgpFault fault : faults.isEmpty() ? List.of(BgpFault.values()) : faults) {
            show(lab, speakers, fault);
          }
        }
      } finally {
        if (keep) {
          // The health ports end with this program, and their checks would withdraw every route.
          speakers.configure(detection.settings(BgpLab.IPS).replaceAll(" *checks:.*\n", ""));
          lab.keep();
          System.out.println(
              PageForwarder.offer(lab.nodes().stream().map(lab.network()::node).toList()));
          System.out.println(howToLookAround(lab, speakers));
        }
      }
      return 0;
    } catch (LabException e) {
      System.err.println("bin/lab: " + e.getMessage());
      return 1;
    }
  }

  private void start(BgpLab lab, StarlingSpeakers speakers) {
    String settings = detection.settings(BgpLab.IPS);
    System.out.print("\nEach node has these settings:\n" + settings.indent(2));
    lab.router().configure(detection.router(lab));
    speakers.configure(settings);
    speakers.startAll();
    speakers.awaitGroup(lab.nodes());
    lab.awaitRoutes(BgpLab.IPS, lab.nodes());
    String router = lab.router().namespace().name();
    System.out.println("\nThe router's kernel now has a next hop for each node:");
    for (String ip : BgpLab.IPS) {
      String family = ip.contains(":") ? "-6" : "-4";
      System.out.print(
          Command.run(List.of("ip", "-n", router, family, "route", "show", ip)).indent(2));
    }
    System.out.printf(
        Locale.ROOT,
        "%nThe client sends %d UDP flows to each IP, a datagram every %d ms in each.%n"
            + "The router learns of a dead node by %s.%n",
        FaultRun.FLOWS,
        INTERVAL_MILLIS,
        detection.description());
  }

  private static void show(BgpLab lab, StarlingSpeakers speakers, BgpFault fault) {
    speakers.awaitCalm();
    System.out.printf("%n%s on %s: %s%n", fault.word(), VICTIM, fault.description());
    for (FaultRun.Outcome outcome :
        new FaultRun(lab, speakers, BgpLab.IPS, INTERVAL_MILLIS).run(fault, VICTIM)) {
      Traffic traffic = outcome.traffic();
      System.out.printf(
          Locale.ROOT,
          "  %-15s route gone after %4.0f ms, %s, %d flows moved%n",
          outcome.ip(),
          outcome.removedMillis(),
          traffic.lost() == 0
              ? "no datagram lost"
              : String.format(Locale.ROOT, "longest gap %.0f ms", traffic.gapMillis()),
          traffic.moved());
    }
    System.out.println("  repaired: the router uses all three nodes again");
  }

  private static String howToLookAround(BgpLab lab, StarlingSpeakers speakers) {
    return """

        The nodes and the router stay up. To look around (as root):
          ip netns exec %1$s bin/starling status
          ip -n %2$s route
          birdc -s %3$s show route all
          ip netns exec %4$s ping %5$s
          echo 'drain: true' >> %6$s
          tail -f %7$s
        To remove them:
          bin/lab --down"""
        .formatted(
            lab.network().node(VICTIM).name(),
            lab.router().namespace().name(),
            lab.router().log().resolveSibling("bird.ctl"),
            lab.client().namespace().name(),
            BgpLab.IPV4,
            speakers.files().configuration(VICTIM),
            speakers.files().log(VICTIM));
  }
}
