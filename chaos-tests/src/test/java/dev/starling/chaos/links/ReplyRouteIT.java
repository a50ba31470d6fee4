package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A pair whose owner gets the clients' packets, while its kernel cannot send the replies. */
@Tag("links")
@Tag("long")
class ReplyRouteIT extends ServedCase {
  private static final String CAUSE = "link_no_route";

  @Override
  protected LabSetup setup() {
    String more = "interfaces: [eth0, second], together: true";
    return LabSetup.of(2, Needs.lab())
        .withObserver()
        .with(all -> all.withoutServices().withService("web", Plan.of(2).serviceIps(), more));
  }

  @Test
  void theIpsLeaveAHostThatRoutesRepliesToAPulledCable() {
    withSecondCard(() -> lab.network().onSwitch(Network.cut(owner)), "which has no carrier");
  }

  @Test
  void theIpsLeaveAHostThatRoutesRepliesToADeadPath() {
    withSecondCard(
        () -> lab.network().rule(Network.island(List.of(owner))), "where no neighbour answers");
  }

  @Test
  void theIpsLeaveAHostThatHasLostTheRouteOfItsSubnet() {
    Namespace host = lab.network().node(owner);
    host.ip("route del fd77::/64 dev eth0\n");
    try {
      awaitServedBy(heir);
      assertThat(awaitProblem(owner, CAUSE)).contains("no route for replies to fd77::/64 on eth0");
    } finally {
      host.ip("route add fd77::/64 dev eth0 metric 256\n");
    }
  }

  private void withSecondCard(Runnable fault, String reason) {
    Namespace host = lab.network().node(owner);
    long since = System.nanoTime();
    lab.network()
        .onSwitch(
            "link add second up master br0 type veth peer name second netns " + host.name() + "\n");
    try {
      host.ip(
          """
          link set second up
          address add 10.77.0.21/16 dev second metric 300
          address add fd77::1:21/64 dev second metric 300 nodad
          """);
      Patience.await(
          "the owner answers on both cards",
          Duration.ofSeconds(15),
          () ->
              speaker(owner).log().eventsSince(since).stream()
                  .anyMatch(event -> event.fields().path("usable").asBoolean()),
          () -> Steadiness.describe(lab));
      awaitServedBy(owner);
      assertThat(problem(owner, CAUSE)).isEmpty();

      fault.run();
      assertThat(awaitProblem(owner, CAUSE)).contains("on second leave by eth0, " + reason);
      awaitServedBy(heir);
      lab.network().client().ip("neighbour flush all\n");
      awaitServedBy(heir);
    } finally {
      host.ip("link del second\n");
    }
  }
}
