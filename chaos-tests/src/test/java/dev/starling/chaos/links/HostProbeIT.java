package dev.starling.chaos.links;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.Contests;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three speakers with {@code detection.hostProbe}. The IPv4 address is {@code unique}. */
@Tag("hosts")
@Tag("long")
class HostProbeIT extends ServedCase {
  private static final Duration LIMIT = Duration.ofSeconds(15);
  private static final String ANSWERING = "starling_host_probe_hosts{state=\"answers\"}";

  @Override
  protected LabSetup setup() {
    Plan plan = Plan.of(3);
    String card = "interfaces: [" + Network.CARD + "]";
    return LabSetup.of(3, Needs.lab())
        .withObserver()
        .with(
            all ->
                all.overIpv6()
                    .withHostProbe()
                    .withoutServices()
                    .withService("lock", List.of(plan.ipv4()), "policy: unique, " + card)
                    .withService("web", List.of(plan.ipv6()), card));
  }

  @Test
  void theNextOwnerServesAfterTheProbeHasFoundADeadHost() {
    awaitActive();

    Watch watch = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));

    awaitServedBy(heir);
    awaitVerdict(watch);
    assertThat(Ledger.of(lab, owner).total("starling_host_probe_reports_total"))
        .as("hosts that the unplugged node found silent")
        .isZero();
  }

  /** The owner is out of its peers' reach, and still answers the observer's ARP requests. */
  @Test
  void aUniqueIpWaitsForTheLeaseOfALivingOwner() {
    awaitActive();
    Watch watch = Watch.start(lab);

    lab.network()
        .rule(others(owner).stream().map(peer -> Network.part(owner, peer)).collect(joining()));
    try {
      awaitServedBy(heir);
      awaitVerdict(watch);
    } finally {
      lab.network().heal();
    }

    Steadiness.await(lab);
    assertThat(watch.answeredBy(owner)).isNotEmpty();
    assertThat(watch.answeredBy(heir)).isNotEmpty();
    assertThat(Contests.of(lab.plan().ipv4(), watch.questions())).isEmpty();
  }

  private void awaitActive() {
    Patience.await(
        "an active host probe that has tested all kernels",
        LIMIT,
        () ->
            nodes.stream()
                .map(node -> Ledger.of(lab, node))
                .allMatch(
                    all ->
                        all.total("starling_host_probe_active") == 1 && all.total(ANSWERING) == 2),
        () -> Ledger.page(lab, heir, "/status"));
  }

  private void awaitVerdict(Watch watch) {
    Patience.await(
        "the event host-silent about " + owner,
        LIMIT,
        () ->
            others(owner).stream()
                .flatMap(node -> watch.events(node).stream())
                .filter(event -> event.name().equals("host-silent"))
                .anyMatch(event -> event.fields().path("node").asString().equals(owner)),
        () -> Ledger.page(lab, heir, "/status"));
  }
}
