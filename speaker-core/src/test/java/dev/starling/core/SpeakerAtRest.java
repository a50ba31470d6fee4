package dev.starling.core;

import static dev.starling.core.Cast.ETH0;
import static dev.starling.core.Cast.member;
import static dev.starling.core.Cast.setOf;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.membership.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The speaker of a among a, b and c, some time after its start. It adds its addresses, keeps
 * connections and has a gateway. Its edges answer each request at once.
 */
final class SpeakerAtRest {
  static final ServiceIp GATEWAY = ServiceIp.of("10.0.255.254");
  private static final MacAddress GATEWAY_MAC = new MacAddress(0x0200_0000_00feL);

  final Hand hand = new Hand(0);

  /** All effects since the test has last cleared this list. */
  final List<Effect> effects = new ArrayList<>();

  SpeakerAtRest(int ips, String... expected) {
    var own = List.of(new LinkAddress(ServiceIp.of("10.0.255.1"), 16));
    step(plan(ips, expected));
    step(
        new Event.KernelReported(
            new KernelReport.Support(
                /* forwards= */ true, /* resets= */ true, new TreeMap<>(Map.of(ETH0, own)))));
    step(new Event.LinkAddressed(ETH0, own, List.of(GATEWAY)));
    step(new Event.LinkSeen(Cast.link(ETH0, true, true)));
    View view = Cast.view(1, "a", "b", "c");
    step(new Event.ViewInstalled(view));
    hand.describeAll(view);
    runMillis(20_000);
    effects.clear();
  }

  private static Event plan(int count, String... expected) {
    SortedSet<ServiceIp> ips = new TreeSet<>();
    Map<ServiceIp, ConnectionRule> connections = new HashMap<>();
    for (int i = 0; i < count; i++) {
      ServiceIp ip = ServiceIp.of("10.0." + (i >> 8) + "." + (i & 255));
      ips.add(ip);
      connections.put(ip, ConnectionRule.of("web", Duration.ofMinutes(5)).withReset(true));
    }
    return new Event.PlanChanged(
        Cast.plan(setOf(expected), ServicePlan.alike("web", ips, setOf(ETH0), null, false)),
        Cast.linkPolicy("a"),
        /* asked= */ true,
        /* fromFile= */ false,
        PlacementRules.NONE,
        Map.of("web", AddressMode.OWNER),
        BgpPlan.NONE,
        connections,
        HashOrders.NONE,
        ServiceProbePlan.NONE,
        FeatureValues.NONE);
  }

  void step(Event event) {
    List<Effect> last = hand.step(event);
    effects.addAll(last);
    last.forEach(this::answer);
  }

  private void answer(Effect effect) {
    switch (effect) {
      case Effect.ConfigureLinks _ -> step(new Event.LinksConfigured());
      case Effect.SetAddresses it -> step(new Event.AddressesSet(it.number()));
      case Effect.AskKernel(KernelRequest.Forward it) ->
          step(new Event.KernelReported(new KernelReport.Applied(it.number())));
      case Effect.ProbeLink it when it.target().equals(GATEWAY) -> {
        step(new Event.WitnessHeard(ETH0));
        step(new Event.ProbeAnswered(ETH0, GATEWAY, GATEWAY_MAC));
      }
      case Effect.Broadcast _ ->
          List.of("b", "c")
              .forEach(
                  it ->
                      step(
                          new Event.MessageReceived(
                              member(it), new PeerMessage.Applied(hand.told()))));
      default -> {}
    }
  }

  /** Goes from one deadline to the next. */
  void runMillis(long millis) {
    long endNanos = hand.nowNanos + millis * Cast.MILLI_NANOS;
    while (hand.speaker.nextDeadlineNanos() <= endNanos) {
      hand.nowNanos = Math.max(hand.nowNanos, hand.speaker.nextDeadlineNanos());
      step(new Event.TimePassed());
    }
    hand.nowNanos = endNanos;
  }

  <T extends Effect> List<T> effects(Class<T> kind) {
    return effects.stream().filter(kind::isInstance).map(kind::cast).toList();
  }
}
