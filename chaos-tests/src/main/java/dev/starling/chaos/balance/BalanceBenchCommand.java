package dev.starling.chaos.balance;

import static dev.starling.chaos.balance.BalanceLab.PLAN;

import dev.starling.chaos.balance.Transfers.Direction;
import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench --balance}: what a balanced IP gains in bandwidth, and costs in CPU time. */
@Command(name = "bin/bench")
final class BalanceBenchCommand implements Callable<Integer> {
  /** The IP of a second service with the same owner, which is not balanced. */
  private static final String SINGLE_IP = Plan.ipv4Of(129);

  @Option(names = "--balance", required = true)
  boolean selected;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new BalanceBenchCommand()).execute(arguments));
  }

  @Override
  public Integer call() {
    Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
    String single = "address: owner, prefer: [" + PLAN.firstOwner() + "]";
    try (var lab =
        new BalanceLab(home, all -> all.withService("one", List.of(SINGLE_IP), single))) {
      // The switch's rules for faults would add their cost to every path.
      lab.network().rule("delete table bridge lab\n");
      showPacketCost(new PacketCost(lab.network()).measure());
      showTransfers(lab);
      return 0;
    } catch (LabException | IOException e) {
      System.err.println("bin/bench: " + e.getMessage());
      return 1;
    }
  }

  private static void showPacketCost(List<PacketCost.Turn> turns) {
    System.out.println("| one small datagram | median | quartiles |\n|---|---|---|");
    row("straight to its node, CPU ns", "%.0f", turns, PacketCost.Turn::direct);
    row("through a plain router, CPU ns", "%.0f", turns, PacketCost.Turn::routed);
    row("through the owner, CPU ns", "%.0f", turns, PacketCost.Turn::balanced);
    row("packet rate, owner against router", "%.2f", turns, it -> it.routed() / it.balanced());
  }

  private static void row(
      String title,
      String format,
      List<PacketCost.Turn> turns,
      ToDoubleFunction<PacketCost.Turn> figure) {
    Distribution all = Distribution.of(turns.stream().map(figure::applyAsDouble).toList());
    System.out.printf(
        Locale.ROOT,
        "| %s | " + format + " | " + format + " to " + format + " |%n",
        title,
        all.median(),
        all.percentile(25),
        all.percentile(75));
  }

  private static void showTransfers(BalanceLab lab) throws IOException {
    Transfers.limitLinks(lab.network());
    System.out.printf(
        "%n| over links of %s Mbit/s | one node | four nodes | factor |%n|---|---|---|---|%n",
        Transfers.LINK_MEGABITS);
    for (Direction direction : Direction.values()) {
      double one = Transfers.megabits(lab.network(), SINGLE_IP, direction);
      double four = Transfers.megabits(lab.network(), PLAN.ipv4(), direction);
      System.out.printf(
          Locale.ROOT,
          "| %s, Mbit/s | %.0f | %.0f | %.2f |%n",
          direction.name().toLowerCase(Locale.ROOT),
          one,
          four,
          four / one);
    }
  }
}
