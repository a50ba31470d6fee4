package dev.starling.settings.config.assign;

import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.ipam.syntax.AddressRange;
import dev.starling.settings.config.Advice;
import dev.starling.settings.config.KubernetesSection.Pool;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Variables;
import dev.starling.settings.config.yaml.Faults;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds likely mistakes in valid settings for assigning, for {@code check} and the status. */
public final class AssignReview {
  private static final int WARNINGS_MAX = 32;
  private static final int SUBNETS_SHOWN = 4;

  private final SpeakerSettings config;

  private final List<Advice> warnings = new ArrayList<>();

  private record Entry(Pool pool, String text, AddressRange range) {
    @Override
    public String toString() {
      return text + " of pool " + Faults.shown(pool.name());
    }
  }

  private AssignReview(SpeakerSettings config) {
    this.config = config;
  }

  /** Returns at most 32 warnings. Each begins with the key of its setting. */
  public static List<Advice> warnings(SpeakerSettings config) {
    return new AssignReview(config).review();
  }

  /**
   * Warns of at most 32 ranges that are assigned automatically, announced on layer 2 only, and not
   * within the node's {@code subnets}. Without a known subnet there is no warning.
   */
  public static List<Advice> outsideSubnets(SpeakerSettings config, List<Subnet> subnets) {
    return outsideSubnets(config, subnets, List.of());
  }

  /** The same, but a range may also lie in a subnet of other nodes, which then own its IPs. */
  public static List<Advice> outsideSubnets(
      SpeakerSettings config, List<Subnet> subnets, List<Subnet> ofPeers) {
    List<Subnet> segments =
        subnets.stream()
            .filter(each -> each.length() < (each.first().isIpv6() ? 128 : 32))
            .filter(each -> !each.first().address().isLinkLocalAddress())
            .distinct()
            .sorted()
            .toList();
    if (!config.assigns() || config.bind().isLoopbackAddress() || segments.isEmpty()) {
      return List.of();
    }
    var review = new AssignReview(config);
    for (Pool pool : config.pools()) {
      if (pool.options().autoAssign() && pool.routes() == null) {
        review.compare(pool, segments, ofPeers);
      }
    }
    return review.warnings.stream().limit(WARNINGS_MAX).toList();
  }

  private void compare(Pool pool, List<Subnet> subnets, List<Subnet> ofPeers) {
    String shown =
        subnets.stream()
                .limit(SUBNETS_SHOWN)
                .map(Subnet::toString)
                .collect(Collectors.joining(", "))
            + (subnets.size() > SUBNETS_SHOWN ? ", …" : "");
    for (String text : pool.addresses()) {
      if (AddressRange.parse(text) instanceof AddressRange range
          && Stream.concat(subnets.stream(), ofPeers.stream())
              .noneMatch(it -> it.contains(range.first()) && it.contains(range.last()))) {
        warn(
            new Entry(pool, text, range) + " is not within a subnet of this node (" + shown + ")",
            "use free addresses of the nodes' subnet, unless a router sends this range to the"
                + " nodes' segment or other nodes are in its subnet");
      }
    }
  }

  private List<Advice> review() {
    List<Entry> entries = new ArrayList<>();
    config.pools().forEach(pool -> addEntries(pool, entries));
    overlaps(entries);
    if (config.assigns()) {
      entries.forEach(this::unusable);
    } else if (!config.pools().stream().map(Pool::options).allMatch(PoolOptions.DEFAULT::equals)) {
      warn(
          "autoAssign, avoidBuggyIPs and serviceAllocation have no effect without assigning",
          "set kubernetes.assign: true, unless the Pods have " + Variables.ASSIGN + "=true");
    }
    return warnings.stream().limit(WARNINGS_MAX).toList();
  }

  private void addEntries(Pool pool, List<Entry> entries) {
    for (String text : pool.addresses()) {
      Advice fault = PoolAddresses.fault(text);
      if (fault != null) {
        String problem = ", so pool " + Faults.shown(pool.name()) + " lacks it";
        warn(fault.problem() + problem, fault.remedy());
      } else if (AddressRange.parse(text) instanceof AddressRange range) {
        entries.add(new Entry(pool, text, range));
      }
    }
  }

  private void overlaps(List<Entry> entries) {
    String effect =
        config.assigns()
            ? ", and a pool with an overlap gives out no IP"
            : ", and an IP in both belongs to the pool whose name sorts first";
    Entry widest = null;
    for (Entry each :
        entries.stream().sorted(Comparator.comparing(entry -> entry.range.first())).toList()) {
      if (widest != null && widest.range.contains(each.range.first())) {
        warn(each + " overlaps " + widest + effect, "list each address once");
      }
      if (widest == null || widest.range.last().compareTo(each.range.last()) < 0) {
        widest = each;
      }
    }
  }

  /** Warns of the first sign that the allocator would give out addresses that do not work. */
  private void unusable(Entry entry) {
    PoolOptions options = entry.pool.options();
    if (!options.autoAssign()) {
      return;
    }
    AddressRange range = entry.range;
    InetAddress first = range.first().address();
    ServiceIp written = ServiceIp.parse(entry.text.replaceFirst("/.*", ""));
    ClusterSettings.Pool routed = entry.pool.routes();
    if (first.isAnyLocalAddress() || first.isLoopbackAddress() || first.isMulticastAddress()) {
      warn(
          entry + " starts at " + range.first() + ", which no client can reach",
          "list only free addresses of your network, or set autoAssign: false");
    } else if (written != null && !written.equals(range.first())) {
      warn(
          "%s means all of %s-%s".formatted(entry, range.first(), range.last()),
          "to start at " + written + ", give a range");
    } else if (range.contains(new ServiceIp(config.bind()))) {
      warn(
          entry + " contains this node's address, and so may contain those of other hosts",
          "list only addresses that no host has and no DHCP server gives out");
    } else if (!options.avoidBuggyIps()
        && (routed == null || routed.layer2())
        && hasBuggyIp(range)) {
      warn(
          entry + " has an address that ends in .0 or .255, which is unusable on a /24 network",
          "set avoidBuggyIPs: true");
    }
  }

  private static boolean hasBuggyIp(AddressRange range) {
    if (range.first().isIpv6()) {
      return false;
    }
    byte[] first = range.first().address().getAddress();
    byte[] last = range.last().address().getAddress();
    boolean oneBlock = first[0] == last[0] && first[1] == last[1] && first[2] == last[2];
    return !oneBlock || first[3] == 0 || last[3] == (byte) 255;
  }

  private void warn(String problem, String remedy) {
    warnings.add(new Advice("kubernetes.pools: " + problem, remedy));
  }
}
