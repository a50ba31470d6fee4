package dev.starling.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.ChaosCase;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Posix;
import dev.starling.membership.MemberId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Baseline and current speakers in a group that has more peers than observers. */
@Tag("long")
@Tag("upgrade")
class MixedRingIT extends ChaosCase {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** The membership asks an unheard member for its key several times within this. */
  private static final Duration UNHEARD = Duration.ofSeconds(3);

  private final long createdNanos = System.nanoTime();

  @Override
  protected LabSetup setup() {
    return LabSetup.of(7, Needs.lab()).withObserver().withLauncher(Build.baseline().launcher());
  }

  @Test
  void bothBuildsKeepOneOwner() {
    // A newcomer must hear the coordinator, which after a merge may be any member.
    List<String> rest = others(owner, heir, coordinator());
    Watch upgrade = Watch.start(lab);
    joinWithoutHearing(rest.get(1), rest.get(0));
    replace(rest.get(2), Build.current());
    replace(heir, Build.current());
    upgrade.oneOwner().onlyFrom(owner);

    cutTheOwnersPower();
    speaker(owner).startAgain(Build.current().launcher());
    Steadiness.await(lab);
    replace(heir, Build.baseline());
    cutTheOwnersPower();

    for (String node : nodes) {
      assertThat(speaker(node).log().strangeLines()).as("errors of %s", node).isEmpty();
      assertThat(speaker(node).log().eventsSince(createdNanos))
          .as("events of %s", node)
          .noneMatch(event -> event.name().equals("bad-message"));
    }
  }

  /** The current build probes a member that it has never heard, even one it does not observe. */
  private void joinWithoutHearing(String node, String unheard) {
    stop(node);
    lab.network().rule(Network.block(unheard, node));
    speaker(node).startAgain(Build.current().launcher());
    await()
        .atMost(LIMIT)
        .during(UNHEARD)
        .ignoreExceptions()
        .until(
            () -> peer(node, unheard),
            it -> it.path("member").asBoolean() && it.path("lastHeardMillis").asInt() < 0);
    lab.network().heal();
    await()
        .atMost(LIMIT)
        .until(() -> !peer(node, unheard).path("newestKeyId").asString().isEmpty());
    Steadiness.await(lab);
  }

  /** The epoch names the creator of the view by the first half of its node's hash. */
  private String coordinator() {
    String epoch = lab.status(owner).orElseThrow().epoch();
    return nodes.stream()
        .filter(node -> epoch.contains("@" + MemberId.of(node, 1).toString().substring(0, 8)))
        .findFirst()
        .orElseThrow();
  }

  private JsonNode peer(String node, String name) throws IOException {
    return new ObjectMapper()
        .readTree(Ledger.page(lab, node, "/status"))
        .at("/membership/peers")
        .valueStream()
        .filter(it -> it.path("node").asString().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private void replace(String node, Build build) {
    stop(node);
    speaker(node).startAgain(build.launcher());
    Steadiness.await(lab);
  }

  private void stop(String node) {
    speaker(node).end(Posix.SIGTERM);
    speaker(node).awaitEnd(EXIT_LIMIT);
  }

  private void cutTheOwnersPower() {
    Watch cut = cutPower(owner);
    Steadiness.await(lab, Steadiness.Expected.of(others(owner)));
    cut.oneOwner().clientEndsAt(heir).takenOverWithoutGrace(owner);
    lab.network().heal();
  }
}
