package dev.starling.cli.feature.balance;

import dev.starling.cli.drain.Announcers;
import dev.starling.cli.drain.FeatureDrain;
import dev.starling.status.balance.BalanceFields;
import dev.starling.status.balance.BalancedIp;
import dev.starling.status.balance.ShareTable;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.IpPage;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Has a drain wait for the node's shares of balanced IPs. Suppose that n1 owns an IP, and n2 serves
 * half of its flows. A drain of n2 moves no IP, so without this class the command would succeed at
 * once, while n2 still gets new flows. An undrain likewise waits until n2 offers to serve again.
 */
final class ShareDrain implements FeatureDrain {
  /**
   * The part of the drained node in one IP.
   *
   * @param leftOut the code of the reason why it has no share; empty unless it should have one
   */
  private record Part(boolean shared, String leftOut) {
    static final Part NONE = new Part(/* shared= */ false, "");

    static Part of(Announcers ip) {
      return ip.features().getOrDefault(Part.class, NONE);
    }

    /** Whether the node is about to get its share. */
    boolean isJoining() {
      return leftOut.equals("DRAINING") || leftOut.equals("NOT_OFFERED");
    }
  }

  @Override
  public boolean servesForOthers(ClusterStatus.Node node) {
    return Objects.requireNonNullElse(BalanceFields.in(node), 0) > 0;
  }

  @Override
  public @Nullable Record partIn(IpPage.Ip ip, String node) {
    ShareTable.Entry entry = BalanceFields.in(ip);
    if (entry == null) {
      return null;
    }
    String leftOut =
        entry.shares().leftOut().stream()
            .filter(it -> it.node().equals(node))
            .map(BalancedIp.LeftOut::code)
            .findFirst()
            .orElse("");
    return new Part(entry.shares().isServedBy(node), leftOut);
  }

  @Override
  public Progress ofDrain(Change change) {
    long left = countOf(change, Part::shared);
    long moved =
        change.now().values().stream()
            .filter(ip -> !ip.problem())
            .map(ip -> change.before().get(ip.ip()))
            .filter(was -> was != null && Part.of(was).shared())
            .count();
    return new Progress(
        left == 0 ? null : change.node() + " still has a share of " + ips(left),
        moved == 0
            ? List.of()
            : List.of("Its share of " + ips(moved) + " has moved to other nodes."),
        List.of());
  }

  @Override
  public Progress ofUndrain(Change change) {
    long joining = countOf(change, Part::isJoining);
    long shared = countOf(change, Part::shared);
    long missing = countOf(change, it -> !it.leftOut().isEmpty());
    String note =
        change.node()
            + " gets no flows of "
            + ips(missing)
            + ". 'starling why IP' gives the reason.";
    return new Progress(
        joining == 0 ? null : change.node() + " does not yet offer to serve " + ips(joining),
        shared == 0 ? List.of() : List.of("It has a share of " + ips(shared) + "."),
        missing == 0 ? List.of() : List.of(note));
  }

  private static long countOf(Change change, Predicate<Part> test) {
    return change.now().values().stream().map(Part::of).filter(test).count();
  }

  private static String ips(long count) {
    return count + (count == 1 ? " balanced IP" : " balanced IPs");
  }
}
