package dev.starling.kube.plan;

import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.election.ServiceIp;
import dev.starling.ipam.syntax.FaultReason;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.ObjectFault;
import dev.starling.kube.model.ObjectFault.Kind;
import dev.starling.kube.model.ObjectFaults;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Snapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tells the core which nodes each Service prefers, and when its IP returns to them. Without it, the
 * annotations {@code prefer} and {@code failback} would have no effect on the election.
 *
 * <p>Suppose that two Services share an IP, and one prefers n1 and the other n2. The IP has one
 * owner, so they get one rule: each setting comes from the oldest of them that has a valid value,
 * and the other gets a fault. A newer Service thus cannot overrule an older one. {@code
 * PlacementPlannerTest.eachValueOfASharedIpComesFromTheOldestServiceThatHasIt} shows that.
 */
public final class PlacementPlanner {
  private static final List<FaultReason> REASONS =
      List.of(
          FaultReason.PREFER,
          FaultReason.PREFER_NODE,
          FaultReason.FAILBACK,
          FaultReason.PLACEMENT_CONFLICT);

  private final Snapshot snapshot;
  private final FailbackParser parser;
  private final ObjectFaults faults = new ObjectFaults();

  /** Reads a value of {@code failback} by the rules of the settings file. */
  @FunctionalInterface
  public interface FailbackParser {
    /** Returns the duration, or passes the error to {@code refusal} and returns null. */
    @Nullable Duration parse(String text, Consumer<String> refusal);
  }

  /** The rules, and the faults of annotations and defaults. No fault costs a Service its IPs. */
  public record Result(PlacementRules rules, List<Unplanned> faults) {}

  private record Wish(ObjectName service, Preference preference) {}

  private PlacementPlanner(Snapshot snapshot, FailbackParser parser) {
    this.snapshot = snapshot;
    this.parser = parser;
  }

  /** Returns the rules for {@code planned}, which was made from {@code snapshot}. */
  public static Result plan(
      Snapshot snapshot, Planned planned, Preference defaults, FailbackParser parser) {
    return new PlacementPlanner(snapshot, parser).plan(planned, defaults);
  }

  /** Whether {@code reported} is one of the faults of a {@link Result}. */
  public static boolean isPlacementFault(Unplanned reported) {
    return REASONS.stream().anyMatch(reason -> reason.name().equals(reported.reason()));
  }

  private Result plan(Planned planned, Preference defaults) {
    Map<ServiceIp, ServiceRule> byIp = rulesByIp(planned);
    SortedMap<String, ServiceRule> byName = new TreeMap<>();
    for (ServicePlan service : planned.plan().services()) {
      ServiceRule rule = byIp.get(service.key());
      if (rule != null) {
        byName.put(service.name(), rule);
      }
    }
    List<Unplanned> all = new ArrayList<>();
    for (ObjectFault fault : faults.list()) {
      String text = fault.text().replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
      all.add(
          new Unplanned(
              fault.kind() + " " + fault.name(), fault.reason().name(), text, /* fault= */ true));
    }
    String unknown = unknownNodes(defaults);
    if (!unknown.isEmpty()) {
      all.add(
          new Unplanned(
              "setting prefer", FaultReason.PREFER_NODE.name(), unknown, /* fault= */ true));
    }
    return new Result(new PlacementRules(defaults, byName), List.copyOf(all));
  }

  private Map<ServiceIp, ServiceRule> rulesByIp(Planned planned) {
    Map<ServiceIp, ServiceRule> byIp = new HashMap<>();
    if (snapshot.services().values().stream().noneMatch(PlacementPlanner::isAnnotated)) {
      return byIp;
    }
    for (SharingGroup group : SharingGroup.all(snapshot, planned.verdicts())) {
      List<Wish> wishes = group.services().stream().map(this::wishOf).toList();
      var preference =
          new Preference(
              oldest(wishes, ModelRules.PREFER_ANNOTATION, Preference::nodes),
              oldest(wishes, ModelRules.FAILBACK_ANNOTATION, Preference::failback));
      if (!preference.equals(Preference.NONE)) {
        var rule = new ServiceRule(preference, null, ServiceHealth.HEALTHY);
        group.ips().forEach(ip -> byIp.put(ip, rule));
      }
    }
    return byIp;
  }

  private static boolean isAnnotated(KubeService service) {
    return service.annotations().containsKey(ModelRules.PREFER_ANNOTATION)
        || service.annotations().containsKey(ModelRules.FAILBACK_ANNOTATION);
  }

  private Wish wishOf(KubeService service) {
    ObjectName name = service.name();
    Preference preference =
        PlacementAnnotations.read(service, parser, (reason, text) -> report(name, reason, text));
    String unknown = unknownNodes(preference);
    if (!unknown.isEmpty()) {
      report(name, FaultReason.PREFER_NODE, unknown);
    }
    return new Wish(name, preference);
  }

  /** An unknown name stays in the list: its Node may be added later. */
  private String unknownNodes(Preference preference) {
    List<String> nodes = preference.nodes();
    List<String> unknown =
        nodes == null
            ? List.of()
            : nodes.stream().filter(node -> !snapshot.nodes().containsKey(node)).toList();
    return unknown.isEmpty() ? "" : "the cluster has no Node " + String.join(", ", unknown);
  }

  /** Returns the first value, and reports each later one that differs. */
  private <T> @Nullable T oldest(
      List<Wish> wishes, String annotation, Function<Preference, @Nullable T> setting) {
    T chosen = null;
    ObjectName source = null;
    for (Wish wish : wishes) {
      T value = setting.apply(wish.preference());
      if (chosen == null) {
        chosen = value;
        source = wish.service();
      } else if (value != null && !value.equals(chosen)) {
        String why = "the older Service " + source + " shares an IP and has another value";
        report(wish.service(), FaultReason.PLACEMENT_CONFLICT, annotation + " is ignored: " + why);
      }
    }
    return chosen;
  }

  private void report(ObjectName service, FaultReason reason, String text) {
    faults.add(Kind.SERVICE, service.toString(), reason, text);
  }
}
