package dev.starling.speaker.source.deadnode;

import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.Obstacles;
import dev.starling.netfilter.RedrawTable;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.kube.deadnode.rules.AvoidedPods;
import dev.starling.speaker.kube.deadnode.rules.SilentHosts;
import dev.starling.speaker.kube.inputs.CountedSlice;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link RedrawTable} in step with the silent hosts. For one thread. */
final class PodRules {
  private static final Logger LOG = LoggerFactory.getLogger(PodRules.class);
  private static final Duration LIFETIME = Duration.ofSeconds(15);

  /** A renewal also follows the slices, and repairs a flushed ruleset. */
  private static final long RENEW_MILLIS = 1_000;

  private static final long INSPECT_MILLIS = 60_000;

  private final String cluster;
  private final PodFlows flows;
  private final AvoidedPods selection = new AvoidedPods();
  private final Set<Family> checked = EnumSet.noneOf(Family.class);
  private final Set<Family> installed = EnumSet.noneOf(Family.class);
  private Map<String, SilentHosts.Stage> stages = Map.of();
  private Map<ServiceIp, String> pods = Map.of();
  private @Nullable RedrawTable table;
  private long renewNanos = Instants.NEVER;
  private long inspectNanos = System.nanoTime();
  private long inheritedNanos = Instants.NEVER;
  private String dataPlane = "";
  private String obstacle = "";

  PodRules(String cluster, PodFlows flows) {
    this.cluster = cluster;
    this.flows = flows;
  }

  private RedrawTable table() {
    if (table == null) {
      table = new RedrawTable(cluster);
    }
    return table;
  }

  /** Whether the kernel and the data plane allow the rules, in the families of these hosts. */
  boolean isPossible(Collection<List<ServiceIp>> hosts, long nowNanos) {
    if (!hosts.isEmpty() && Instants.hasCome(inspectNanos, nowNanos)) {
      inspectNanos = Instants.after(nowNanos, INSPECT_MILLIS);
      try {
        dataPlane = Obstacles.ofRedrawing().orElse("");
      } catch (IOException e) {
        LOG.debug("cannot inspect the data plane: {}", e.getMessage());
      }
      obstacle = dataPlane;
      try {
        for (Family family : hosts.stream().flatMap(List::stream).map(Family::of).toList()) {
          if (!checked.contains(family)) {
            table().check(family);
            checked.add(family);
            inheritedNanos = nowNanos + LIFETIME.toNanos();
          }
        }
      } catch (IOException e) {
        obstacle = refusal(e);
      }
    }
    return obstacle.isEmpty();
  }

  static String refusal(IOException e) {
    return "the kernel refuses the rules, which need NET_ADMIN, nft_dup and conntrack zones: "
        + e.getMessage();
  }

  /** Returns why no Pod is avoided, as a clause, or an empty text. */
  String obstacle() {
    return obstacle;
  }

  /** Returns the milliseconds until the next call is due. */
  long apply(SilentHosts hosts, Supplier<List<CountedSlice>> slices, long nowNanos)
      throws IOException {
    if (Instants.hasCome(inheritedNanos, nowNanos)) {
      // An earlier speaker's addresses have expired, so its table can go.
      inheritedNanos = Instants.NEVER;
      installed.addAll(checked);
      renewNanos = nowNanos;
    }
    if (!hosts.stages().equals(stages) || Instants.hasCome(renewNanos, nowNanos)) {
      stages = hosts.stages();
      var next =
          selection.select(
              stages.isEmpty() ? List.of() : slices.get(), hosts.addresses(), nowNanos);
      // A write that fails stays due.
      renewNanos = nowNanos;
      write(next.keySet());
      log(next);
      pods = next;

      Map<ServiceIp, String> replaceable = new HashMap<>(pods);
      replaceable.keySet().removeIf(selection::isLast);
      flows.clear(replaceable, stages);

      boolean over = stages.isEmpty() && installed.isEmpty();
      renewNanos = over ? Instants.NEVER : Instants.after(nowNanos, RENEW_MILLIS);
    }
    long dueNanos = Instants.earlier(renewNanos, inheritedNanos);
    return dueNanos == Instants.NEVER
        ? INSPECT_MILLIS
        : Instants.millisBetween(nowNanos, dueNanos) + 1;
  }

  /** An empty table stays for one more turn, because copies may be on their way. */
  private void write(Set<ServiceIp> next) throws IOException {
    for (Family family : Family.values()) {
      Predicate<ServiceIp> own = it -> Family.of(it) == family;
      if (next.stream().anyMatch(own) || pods.keySet().stream().anyMatch(own)) {
        table().write(family, next.stream().filter(own).collect(Collectors.toSet()), LIFETIME);
        installed.add(family);
      } else if (installed.remove(family)) {
        table().remove(family);
      }
    }
  }

  private void log(Map<ServiceIp, String> next) {
    Set<String> before = Set.copyOf(pods.values());
    Set<String> after = Set.copyOf(next.values());
    for (String node : after.stream().filter(it -> !before.contains(it)).toList()) {
      int count = Collections.frequency(next.values(), node);
      LOG.atWarn()
          .addKeyValue("event", "dead-pods-avoided")
          .addKeyValue("peer", node)
          .addKeyValue("addresses", count)
          .log("the host of {} is silent; avoiding {} of its Pods' addresses", node, count);
    }
    for (String node : before.stream().filter(it -> !after.contains(it)).toList()) {
      LOG.atInfo()
          .addKeyValue("event", "dead-pods-released")
          .addKeyValue("peer", node)
          .log(
              "stopped avoiding the Pods of {}{}",
              node,
              stages.containsKey(node) ? ": no Service has both them and another Pod" : "");
    }
  }

  void close() {
    flows.close();
    if (table != null) {
      table.close();
    }
  }
}
