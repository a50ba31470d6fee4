package dev.starling.speaker.kube.plan;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.connections.ConnectionRule;
import dev.starling.speaker.kube.model.Admitted;
import dev.starling.speaker.kube.model.FaultReason;
import dev.starling.speaker.kube.model.KubeEndpoints;
import dev.starling.speaker.kube.model.KubeService;
import dev.starling.speaker.kube.model.ObjectFault;
import dev.starling.speaker.kube.model.ObjectName;
import dev.starling.speaker.kube.model.Rules;
import dev.starling.speaker.kube.model.Snapshot;
import dev.starling.speaker.kube.writes.IgnoredAnnotations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Derives each IP's rule for connections from the annotations of its Services. For a shared IP,
 * each setting comes from the oldest Service that has a valid value.
 */
@Internal
public final class ConnectionPlanner {
  private static final String DRAIN = Rules.CONNECTIONS_DRAIN_ANNOTATION;
  private static final String RESET = Rules.CONNECTIONS_RESET_ANNOTATION;
  private static final int VALUE_LENGTH_MAX = 64;

  private final Setting<Duration> drain;
  private final Setting<Boolean> reset;

  /** Reads a value by the rules of the settings file. */
  @Internal
  @FunctionalInterface
  public interface Parser<T> {
    /** Returns the value; or null, after {@code refusal} has got the problem. */
    @Nullable T parse(String text, Consumer<String> refusal);
  }

  /** The default of an annotation, and its parser. */
  @Internal
  public record Setting<T>(T otherwise, Parser<T> parser) {}

  /** The rules, and the faults of annotations. No fault costs a Service its IPs. */
  @Internal
  public record Result(
      Map<ServiceIp, ConnectionRule> rules, Map<ObjectName, IgnoredAnnotations> ignored) {
    public static final Result NONE = new Result(Map.of(), Map.of());

    /** Returns the faults for the status and the log. */
    public List<Unplanned> faults() {
      return ignored.entrySet().stream()
          .map(
              it ->
                  new Unplanned(
                      ObjectFault.Kind.SERVICE + " " + it.getKey(),
                      FaultReason.CONNECTIONS.name(),
                      it.getValue().text(),
                      true))
          .toList();
    }
  }

  public ConnectionPlanner(Setting<Duration> drain, Setting<Boolean> reset) {
    this.drain = drain;
    this.reset = reset;
  }

  /** Whether the settings or an annotation ask for anything. */
  public boolean isNeeded(Snapshot snapshot) {
    return drain.otherwise.isPositive()
        || reset.otherwise
        || snapshot.services().values().stream()
            .map(KubeService::annotations)
            .anyMatch(it -> it.containsKey(DRAIN) || it.containsKey(RESET));
  }

  /**
   * Returns the rules of the node {@code self}. A Service that nobody announces has them too: its
   * only Pod may be terminating while the next one starts on another node.
   *
   * @param services the oldest first
   */
  public Result plan(Snapshot snapshot, List<Admitted> services, String self) {
    Map<ServiceIp, List<Admitted>> sharers = new LinkedHashMap<>();
    for (Admitted service : services) {
      service.ips().forEach(ip -> sharers.computeIfAbsent(ip, _ -> new ArrayList<>()).add(service));
    }
    // A snapshot has only the endpoints that serve or are terminating.
    Set<ObjectName> withPod =
        snapshot.endpoints().stream()
            .filter(slice -> slice.endpoints().stream().anyMatch(it -> self.equals(it.node())))
            .map(KubeEndpoints::service)
            .collect(Collectors.toSet());
    var result = new Result(new HashMap<>(), new HashMap<>());
    sharers.forEach(
        (ip, all) -> {
          ConnectionRule rule = ruleOf(all, withPod, result);
          if (rule.drains() || rule.reset()) {
            result.rules.put(ip, rule);
          }
        });
    return result;
  }

  private ConnectionRule ruleOf(List<Admitted> sharers, Set<ObjectName> withPod, Result result) {
    List<KubeService> services = sharers.stream().map(Admitted::service).toList();
    Setting<Duration> allowed =
        sharers.stream().anyMatch(Admitted::unique)
            ? new Setting<>(Duration.ZERO, this::drainOfUnique)
            : drain;
    return new ConnectionRule(
        services.stream().map(it -> it.name().toString()).collect(Collectors.joining(" ")),
        oldest(services, DRAIN, allowed, result),
        oldest(services, RESET, reset, result),
        services.stream().anyMatch(it -> !it.isLocal() || withPod.contains(it.name())));
  }

  private Duration drainOfUnique(String text, Consumer<String> refusal) {
    Duration wanted = drain.parser.parse(text, refusal);
    if (wanted != null && wanted.isPositive()) {
      refusal.accept("its IP has the policy unique, which forbids that two nodes serve at once");
    }
    return Duration.ZERO;
  }

  private static <T> T oldest(
      List<KubeService> services, String annotation, Setting<T> setting, Result result) {
    T chosen = setting.otherwise;
    ObjectName source = null;
    for (KubeService service : services) {
      Consumer<String> refusal = why -> report(service, annotation + " is ignored: " + why, result);
      String text = service.annotations().get(annotation);
      if (text != null && text.length() > VALUE_LENGTH_MAX) {
        refusal.accept("it has more than " + VALUE_LENGTH_MAX + " characters");
        continue;
      }
      T value = text == null ? null : setting.parser.parse(text.strip(), refusal);
      if (value != null && source == null) {
        chosen = value;
        source = service.name();
      } else if (value != null && !value.equals(chosen)) {
        refusal.accept("the older Service " + source + " shares an IP and has another value");
      }
    }
    return chosen;
  }

  /** Each IP of a Service may find the same fault. */
  private static void report(KubeService service, String fault, Result result) {
    String text = fault.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
    result.ignored.merge(
        service.name(),
        new IgnoredAnnotations(service.uid(), text),
        (was, _) ->
            was.text().contains(text)
                ? was
                : new IgnoredAnnotations(was.uid(), was.text() + ". " + text));
  }
}
