package dev.starling.chaos.scale;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.measure.KernelCounts;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.core.connections.reset.Replication;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * {@code bin/scale --connections}: what the list of connections costs, and how soon clients wake.
 */
@CommandLine.Command(name = "bin/scale")
final class ManyConnectionsCommand implements Callable<Integer> {
  private static final int CONNECTIONS_MAX = Replication.LISTED_MAX;
  private static final int REPLICATED_MILLIS = 5_000;
  private static final int POLL_MILLIS = 50;

  @Option(names = "--connections", split = ",", required = true, paramLabel = "N")
  private List<Integer> counts = new ArrayList<>();

  @Option(names = "--quiet-seconds", defaultValue = "60", paramLabel = "N")
  private int quietSeconds;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new ManyConnectionsCommand()).execute(arguments));
  }

  @Override
  public Integer call() {
    if (quietSeconds < 1 || counts.stream().anyMatch(it -> it < 0 || it > CONNECTIONS_MAX)) {
      System.err.println(
          "--connections is from 0 to " + CONNECTIONS_MAX + ", --quiet-seconds from 1");
      return 2;
    }
    LabSetup setup =
        LabSetup.of(3, Path.of(System.getProperty("starling.home", "")).toAbsolutePath())
            .with(each -> each.with("connections", "{drain: 5m, reset: true}"));
    for (int count : counts) {
      try (var lab = new Lab(setup);
          var clients = new WaitingClients(lab)) {
        Runtime.getRuntime().addShutdownHook(new Thread(lab::close, "interrupt"));
        lab.startSpeakers();
        Steadiness.await(lab);
        System.out.printf(Locale.ROOT, "%,d connections%n", count);
        long began = System.nanoTime();
        clients.connect(count);
        Patience.pause(REPLICATED_MILLIS);
        rest(lab);
        System.out.println(
            "  suspicions: " + Quiet.count(lab, began, event -> event.name().equals("suspected")));
        if (count > 0) {
          powerOff(lab, clients);
        }
      } catch (LabException | IOException e) {
        System.err.println("bin/scale: " + e.getMessage());
        return 1;
      }
    }
    return 0;
  }

  private void rest(Lab lab) {
    Speaker owner = lab.speaker(lab.plan().firstOwner());
    Speaker heir = lab.speaker(lab.plan().nextOwner());
    double ofOwner = cpu(owner);
    double ofHeir = cpu(heir);
    Patience.pause(quietSeconds * 1_000L);
    System.out.printf(
        Locale.ROOT,
        "  owner: %.1f %% of a core, %d MiB; successor: %.1f %%, %d MiB%n",
        100 * (cpu(owner) - ofOwner) / quietSeconds,
        owner.residentKib() >> 10,
        100 * (cpu(heir) - ofHeir) / quietSeconds,
        heir.residentKib() >> 10);
  }

  private static void powerOff(Lab lab, WaitingClients clients) {
    Speaker heir = lab.speaker(lab.plan().nextOwner());
    double before = cpu(heir);
    long cut = lab.network().onSwitch(Network.cut(lab.plan().firstOwner()));
    lab.speaker(lab.plan().firstOwner()).end(Posix.SIGKILL);
    Patience.await(
        "all clients to wake",
        Duration.ofSeconds(90),
        () -> {
          Patience.pause(POLL_MILLIS);
          return clients.open() == 0;
        },
        () -> clients.open() + " still wait");
    System.out.printf(
        Locale.ROOT,
        "  power cut to last client: %.1f s; successor: %.1f s of CPU, %d MiB%n",
        (System.nanoTime() - cut) / 1e9,
        cpu(heir) - before,
        heir.residentKib() >> 10);
  }

  private static double cpu(Speaker speaker) {
    return KernelCounts.cpuSeconds(speaker.processId());
  }
}
