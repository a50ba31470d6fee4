package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.Owners;
import dev.starling.core.announce.provider.PendingRoutes;
import dev.starling.core.announce.provider.RouteCommandEnded;
import dev.starling.core.announce.provider.RouteIp;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A provider whose API is slow and fails, and whose router obeys the last call to arrive. */
final class MixedProvider {
  static final ServiceIp IP = ServiceIp.of("203.0.113.9");
  private static final long MS = 1_000_000;

  /** When a call takes effect, or -1 for never, and when and how its command ends. */
  record Reply(long landsMillis, long endsMillis, String error) {
    static final Reply REFUSED = new Reply(-1, 10, "429");

    static Reply after(long millis) {
      return new Reply(millis, millis + 1, "");
    }
  }

  record Call(String node, String reason, long nanos) {}

  final List<Call> calls = new ArrayList<>();

  /** The replies to some nodes; the others get random ones. */
  final Map<String, Reply> replies = new HashMap<>();

  String target = "";

  private final Cluster cluster;
  private final List<MixedHost> hosts;
  private final SplittableRandom random;
  private long failsUntilNanos;

  MixedProvider(Cluster cluster, List<MixedHost> hosts, long seed) {
    this.cluster = cluster;
    this.hosts = hosts;
    random = new SplittableRandom(seed + 83);
    failsUntilNanos = cluster.nowNanos();
  }

  void faultBegins() {
    failsUntilNanos = cluster.nowNanos() + (random.nextBoolean() ? 500 * MS : 0);
  }

  void afterStep(SimNode node, List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case RouteIp request -> call(node, request.reason());
        case Effect.Publish it ->
            it.answers().values().forEach(ips -> requireNoArp(ips.contains(IP)));
        case Effect.PublishProxies it ->
            it.answers().values().forEach(ips -> requireNoArp(ips.containsKey(IP)));
        default -> {}
      }
    }
  }

  private static void requireNoArp(boolean answers) {
    assertThat(answers).as("ARP for the provider's IP").isFalse();
  }

  private void call(SimNode node, String reason) {
    assertThat(ownerBy(node)).as("the caller's owner").isEqualTo(node.name);
    calls.add(new Call(node.name, reason, cluster.nowNanos()));
    boolean fails = failsUntilNanos - cluster.nowNanos() > 0;
    Reply drawn = fails ? Reply.REFUSED : Reply.after(random.nextLong(10, 700));
    Reply reply =
        hosts.get(node.index).isConnected()
            ? replies.getOrDefault(node.name, drawn)
            : Reply.REFUSED;
    cluster.say(node.name + " calls the provider: " + reason + ", " + reply);
    if (reply.landsMillis >= 0) {
      cluster.timeline.in(reply.landsMillis * MS, () -> target = node.name);
    }
    post(node, reply.endsMillis, new RouteCommandEnded(IP, reply.error));
  }

  private void post(SimNode node, long millis, Event event) {
    cluster.timeline.in(
        millis * MS, () -> cluster.whenAwake(node, () -> cluster.step(node, event)));
  }

  private static @Nullable String ownerBy(SimNode node) {
    Owners owners = node.speaker.owners();
    return owners == null ? null : owners.byIp().get(IP);
  }

  /** Whether a client's request arrives at a host that has the address. */
  boolean isServed() {
    return hosts.stream()
        .anyMatch(
            it ->
                it.name.equals(target) && it.isConnected() && cluster.addresses.has(it.index, IP));
  }

  boolean isAtRest() {
    return hosts.stream()
        .allMatch(it -> PendingRoutes.in(it.report().election().features()).isEmpty());
  }

  /** Checks that the route leads to an owner, once no speaker reports it as pending. */
  void checkAtRest() {
    List<String> owners =
        hosts.stream().filter(it -> it.name.equals(ownerBy(it.node()))).map(it -> it.name).toList();
    if (!owners.isEmpty()) {
      assertThat(target).as("the provider's route").isIn(owners);
      assertThat(isServed()).as("the address at the provider's route").isTrue();
    }
  }
}
