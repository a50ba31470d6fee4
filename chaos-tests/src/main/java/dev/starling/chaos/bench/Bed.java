package dev.starling.chaos.bench;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.Application;
import dev.starling.chaos.observe.Asker;
import dev.starling.chaos.observe.Capture;
import dev.starling.chaos.observe.Prober;
import dev.starling.chaos.observe.Question;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A network of its own for one product: nodes, client, the echo behind the service IP, and the
 * observers. Made anew for each session, so that no product finds what another has left.
 */
public final class Bed implements AutoCloseable {
  /** What a bed is made for. */
  public enum Purpose {
    /** Faults, rest, load, a rollout or starts. */
    PLAIN,
    /** The fault {@code app}: the product runs a health check of the application. */
    CHECKS,
    /** The trials of open connections: the product keeps them if it has a setting for that. */
    CONNECTIONS
  }

  private final Plan plan;
  private final String ip;
  private final boolean holds;
  private final Duration steadyLimit;
  private final Network network;
  private final @Nullable Site beside;
  private final Installation installation;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final SortedMap<String, Application> applications = new ConcurrentSkipListMap<>();
  private final List<Runnable> observers = new CopyOnWriteArrayList<>();
  private final Capture capture;
  private volatile Asker asker;
  private volatile Prober prober;

  /**
   * Builds the network and lets the client ask; nothing of the product runs yet.
   *
   * @param ip the one of the plan's service IPs that takes part
   * @param prefix what the names of the namespaces begin with
   * @param folder for the product's files; is made
   * @param steadyLimit how long the bed may take to become steady
   */
  public Bed(
      Product product,
      Path home,
      Plan plan,
      String ip,
      String prefix,
      Path folder,
      Purpose purpose,
      Duration steadyLimit) {
    this.plan = plan;
    this.ip = ip;
    this.holds = product.holds(home);
    this.steadyLimit = steadyLimit;
    this.network = Network.build(prefix, plan);
    this.beside =
        product.hasBeside(home)
            ? new Site(
                product,
                home,
                plan,
                ip,
                Site.BESIDE,
                network.attach(Site.BESIDE, Site.BESIDE_NUMBER),
                folder,
                purpose)
            : null;
    this.installation =
        new Installation(
            plan.nodes().stream()
                .map(
                    node ->
                        new Site(
                            product, home, plan, ip, node, network.node(node), folder, purpose))
                .toList(),
            beside);
    // While the service IP is on every node's loopback, so that they can be bound to it.
    for (String node : plan.nodes()) {
      applications.put(node, new Application(network.node(node), node, List.of(ip)));
    }
    this.capture = new Capture(network.client(), List.of(ip));
    this.prober = new Prober(network.client(), List.of(ip));
    this.asker = Asker.fromOneAddress(network.client(), ip, Sightings.QUESTION_INTERVAL);
    observers.add(prober::close);
    observers.add(asker::close);
  }

  /** The client and the asker say nothing from now on. */
  public void hush() {
    observers.forEach(Runnable::run);
    observers.clear();
  }

  /** The client probes again, with an empty log; the asker stays quiet. */
  public void probe() {
    prober = new Prober(network.client(), List.of(ip));
    observers.add(prober::close);
  }

  /** The asker asks again, with an empty log. */
  void inquire() {
    asker = Asker.fromOneAddress(network.client(), ip, Sightings.QUESTION_INTERVAL);
    observers.add(asker::close);
  }

  /** Whether the product leaves the IP with a host whose daemon has crashed. */
  boolean holds() {
    return holds;
  }

  /** Whether something runs on a machine beside the nodes. */
  boolean hasBeside() {
    return beside != null;
  }

  Duration steadyLimit() {
    return steadyLimit;
  }

  /** Who has which address. */
  public Plan plan() {
    return plan;
  }

  /** The network. */
  public Network network() {
    return network;
  }

  Application application(String node) {
    return Objects.requireNonNull(applications.get(node), node);
  }

  /** The product on the nodes. */
  public Installation installation() {
    return installation;
  }

  /** Everything seen at or after {@code nanos}. */
  public Sightings since(long nanos) {
    SortedMap<String, String> nodeOf = new TreeMap<>();
    plan.nodes().forEach(node -> nodeOf.put(Plan.macOf(node), node));
    return new Sightings(
        nodeOf,
        capture.since(nanos),
        prober.log(ip).since(nanos),
        asker.since(nanos).stream().map(Question::nanos).toList());
  }

  /** Copies what the product has printed into {@code target}, a file for each node. */
  public void keepLogs(Path target) {
    plan.nodes().forEach(node -> keepLog(installation.site(node), target));
    if (beside != null) {
      keepLog(beside, target);
    }
  }

  private static void keepLog(Site site, Path target) {
    Path copy =
        target.resolve("%s-%s.log".formatted(site.namespace().name(), site.product().name()));
    try {
      if (Files.exists(site.log())) {
        Files.copy(site.log(), copy, StandardCopyOption.REPLACE_EXISTING);
      }
    } catch (IOException e) {
      throw new LabException("cannot copy " + site.log(), e);
    }
  }

  /** Ends the product and the observers and removes the namespaces. Idempotent. */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    installation.retire();
    hush();
    applications.values().forEach(Application::close);
    capture.close();
    for (String machine : machines()) {
      String name = network.node(machine).name();
      Command.run(List.of("ip", "netns", "pids", name))
          .lines()
          .filter(line -> !line.isBlank())
          .forEach(line -> Posix.signal(Long.parseLong(line.strip()), Posix.SIGKILL));
      Command.run(List.of("ip", "netns", "del", name));
    }
  }

  private List<String> machines() {
    Stream<String> others =
        beside == null ? Stream.of("client", "switch") : Stream.of(Site.BESIDE, "client", "switch");
    return Stream.concat(plan.nodes().stream(), others).toList();
  }
}
