package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Clients;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.SharedLab;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.doctor.Diagnosis;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What open TCP connections see of a move, on hosts whose speakers manage the addresses. */
@SharedLab("three-hosts")
@Tag("connections")
@Tag("alone")
@Tag("long")
class KeptConnectionsIT extends ConnectionsCase {
  private static final String FIREWALL =
      """
      table inet firewall {
        chain forward { type filter hook forward priority 0; policy drop; }
        chain input { type filter hook input priority 0; tcp dport 23 drop; }
      }
      """;

  /** The successor's list is at most this old. */
  private static final int LIST_MILLIS = 5_000;

  /** Three times the target. */
  private static final Duration WAKE_LIMIT = Duration.ofSeconds(9);

  private final Map<String, Set<String>> firewalls = new HashMap<>();

  @Override
  protected LabSetup setup() {
    return super.setup()
        .with(
            all ->
                all.withoutServices()
                    .withService("web", Plan.of(NODES).serviceIps(), "address: owner")
                    .with("restartGrace", "15s"));
  }

  @BeforeAll
  void removeTheManualSetUp() {
    for (String node : nodes) {
      lab.network().node(node).ip("address flush dev lo scope global\n");
      load(node, FIREWALL);
    }
    await(
        "managed addresses",
        () ->
            hasAddresses(owner)
                && nodes.stream().allMatch(node -> problem(node, "address_permanent").isEmpty()));
    Steadiness.await(lab);
  }

  @AfterEach
  void theFirewallIsUntouched() {
    firewalls.forEach((node, was) -> assertThat(firewall(node)).isEqualTo(was));
  }

  @Test
  void downloadsAndConnectionsSurviveADrainAStopAndEachFailBack()
      throws ExecutionException, IOException, InterruptedException, TimeoutException {
    Nginx nginx = new Nginx(lab);
    try (var ipv4 = nginx.download(lab.plan().ipv4());
        var ipv6 = nginx.download(lab.plan().ipv6());
        Clients first = clientsOf(owner)) {
      drain(owner, true);
      awaitMoveTo(heir);
      try (var late = nginx.download(lab.plan().ipv6());
          Clients second = clientsOf(heir)) {
        drain(owner, false);
        awaitMoveTo(owner);
        stop(owner);
        awaitMoveTo(heir);
        ipv4.assertCompletes();
        assertThat(first.broken()).as("on the stopped node").containsOnly(0);
        startIfEnded(owner);
        Steadiness.await(lab);
        ipv6.assertCompletes();
        late.assertCompletes();
        assertThat(second.broken()).as("after the fail-back").containsOnly(0);
      }
    }
    await("the end of the drain", () -> !hasAddresses(heir) && !forwards(owner));
  }

  @Test
  void programsOnBothNodesKeepTheirConnectionsThroughADrainAndTheFailBack() {
    awaitNoDrain();
    try (Clients onOwner = clientsOn(owner, owner);
        Clients onHeir = clientsOn(heir, owner)) {
      drain(owner, true);
      awaitMoveTo(heir);
      try (Clients later = clientsOn(heir, heir)) {
        drain(owner, false);
        awaitMoveTo(owner);
        // A drain that counted none of them would end, and remove the address, in this time.
        Patience.pause(5_000);
        assertThat(later.broken()).as("on the node that has lost the IP").containsOnly(0);
      }
      assertThat(onOwner.broken()).as("on the first owner").containsOnly(0);
      assertThat(onHeir.broken()).as("on the node that gained the IP").containsOnly(0);
    }
    await("the end of the drain", () -> !hasAddresses(heir) && !forwards(owner));
  }

  @Test
  void anEvenSpreadMovesOneOfTwoIpsAndKeepsItsConnections() {
    List<String> ips = lab.plan().serviceIps();
    try (Clients clients = clientsOf(owner)) {
      spread("even");
      await("two owners", () -> ips.stream().map(this::ownerOf).distinct().count() == 2);
      ips.forEach(ip -> awaitServedBy(ownerOf(ip), List.of(ip)));
      Clients.letSend();
      assertThat(clients.broken()).containsOnly(0);

      String moved = ips.stream().filter(ip -> !ownerOf(ip).equals(owner)).findAny().orElseThrow();
      String taker = ownerOf(moved);
      String idle = others(owner, taker).getFirst();
      await("the standby", () -> starling("why", moved).contains("Next in line: " + idle));
      assertThat(starling("why", moved))
          .containsIgnoringWhitespaces(
              "spread: even gives it 1 of the IPs; the 3 candidates have 0 to 1 each");
      assertThat(starling("simulate", "--down", taker))
          .containsPattern(moved + " +web +" + taker + " +" + idle)
          .contains("spread: even");
      drain(taker, true);
      awaitServedBy(idle, List.of(moved));
    } finally {
      spread("hash");
    }
  }

  @Test
  void aPortThatPassesNothingForHalfASecondMovesTheIpsAndBreaksNothing() {
    try (Clients clients = clientsOf(owner)) {
      lab.network()
          .silence(
              owner,
              () -> {
                Patience.pause(500);
                awaitServedBy(heir);
              });
      Steadiness.await(lab);
      assertThat(clients.broken()).containsOnly(0);
    }
  }

  @Test
  void aStallBeyondTheGraceMovesTheIpsAndBreaksNothing() {
    try (Clients clients = clientsOf(owner)) {
      speaker(owner).signal(Posix.SIGSTOP);
      awaitMoveTo(heir);
      speaker(owner).signal(Posix.SIGCONT);
      Steadiness.await(lab);

      assertThat(clients.broken()).containsOnly(0);
    }
  }

  @Test
  void theRulesReturnAfterAFirewallFlushesThemInMidDrain() {
    try (Clients clients = idleClientsOf(owner)) {
      drain(owner, true);
      awaitServedBy(heir);
      nodes.forEach(node -> load(node, "flush ruleset\n" + FIREWALL));
      await("the restored rules", () -> forwards(owner) && forwards(heir));
      assertThat(clients.broken()).containsOnly(0);
    }
  }

  @Test
  void aStrictDrainIsRefusedBehindAnOutputFilterUntilItsRemedyKeepsEveryConnection()
      throws IOException {
    var drains = new StrictDrain(lab, owner, setup().launcher());
    Steadiness.await(lab);
    try {
      Command drain;
      try (Clients clients = clientsOf(owner)) {
        run(heir, "nft", StrictDrain.OUTPUT_FILTER);
        try (Command refused = drains.begin()) {
          assertThat(refused.finish())
              .contains("Refused", "does not come back from the peer", "exit 3");
        }
        assertThat(ownerOf(lab.plan().ipv4())).isEqualTo(owner);
        Diagnosis.of(lab.network().node(heir).command(List.of()), lab.files().configuration(heir))
            .has("connections", "warning", "firewall drops the packets that it forwards");

        run(heir, "nft", "insert rule inet egress out ct state untracked accept");
        await("a healthy verdict", () -> starling("status").contains("healthy"));
        drain = drains.begin();
        awaitMoveTo(heir);
        assertThat(clients.broken()).containsOnly(0);
      }
      try (drain) {
        assertThat(drain.finish()).contains("no connections left to drain", "exit 0");
      }
    } finally {
      run(heir, "nft", "delete table inet egress");
      drains.undo();
    }
  }

  @Test
  void aDrainSurvivesACrashOfEitherSpeaker() {
    try (Clients clients = clientsOf(owner)) {
      drain(owner, true);
      awaitMoveTo(heir);
      for (String node : List.of(owner, heir)) {
        restart(node, Posix.SIGKILL);
        Steadiness.await(lab, Expected.of(nodes).withCandidates(others(owner)));
      }
      assertThat(clients.broken()).containsOnly(0);
    }
  }

  @Test
  void aPowerCutWakesTheWaitingClientsAndSparesTheNewOnes() {
    try (Clients waiting = idleClientsOf(owner)) {
      Patience.pause(LIST_MILLIS);
      awaitNoDrain();
      // These are younger than the list.
      try (Clients onHeir = programsOn(heir);
          Clients onThird = programsOn(others(owner, heir).getFirst())) {
        long cut = lab.network().onSwitch(Network.cut(owner));
        kill(owner);
        awaitServedBy(heir);
        try (Clients fresh = clientsOf(heir)) {
          List.of(waiting, onHeir, onThird).forEach(each -> each.awaitWoken(WAKE_LIMIT));
          System.out.println("all woken after " + Millis.between(cut, System.nanoTime()) + " ms");
          assertThat(fresh.broken()).containsOnly(0);
        }
      }
    }
  }

  /** A node that still drains after an earlier case would serve its own programs. */
  private void awaitNoDrain() {
    await(
        "the end of earlier drains",
        () -> others(owner).stream().noneMatch(node -> hasAnyIp(run(node, "ip", "address"))));
  }

  private boolean hasAnyIp(String text) {
    return lab.plan().serviceIps().stream().anyMatch(text::contains);
  }

  private Clients programsOn(String node) {
    return Clients.idle(
        lab.network().node(node), List.of(lab.network().node(owner)), lab.plan().serviceIps());
  }

  @Test
  void aStoppedNodeServesBeyondTheLifetimeOfItsRules() {
    try (Clients clients = clientsOf(owner)) {
      stop(owner);
      awaitMoveTo(heir);
      Patience.pause(30_000);
      assertThat(clients.broken()).containsOnly(0);
    }
  }

  @Test
  void aSpeakerThatStaysDeadLeavesNoRulesAndNoHangingClients() {
    // Rules that lead to an older holder last for a whole drain.
    awaitNoDrain();
    try (Clients clients = idleClientsOf(owner)) {
      drain(owner, true);
      await("the rules", () -> forwards(owner) && forwards(heir));
      kill(owner);
      await("the expiry of its rules", () -> !forwards(owner));
      await("the expiry of its addresses", () -> !hasAddresses(owner));
      await("the end of the successor's rules", () -> !forwards(heir));
      awaitServedBy(heir);
      assertThat(clients.broken()).containsOnly(Clients.EACH);
      clients.awaitWoken(WAKE_LIMIT);
    }
    startIfEnded(owner);
    Steadiness.await(lab, Expected.of(nodes).withCandidates(others(owner)));
  }

  private Clients clientsOn(String node, String server) {
    Network network = lab.network();
    return Clients.mixed(
        network.node(node), List.of(network.node(server)), lab.plan().serviceIps());
  }

  private void spread(String mode) {
    for (String node : nodes) {
      lab.files().configure(node, lab.files().settings(node).with("spread", mode));
      speaker(node).signal(Posix.SIGHUP);
    }
  }

  private String ownerOf(String ip) {
    return lab.status(owner).orElseThrow().ownerOf(ip);
  }

  private String starling(String... words) {
    String program = Needs.lab().resolve("bin/starling").toString();
    return run(owner, Stream.concat(Stream.of(program), Stream.of(words)).toArray(String[]::new));
  }

  private void load(String node, String rules) {
    Command.run(lab.network().node(node).command(List.of("nft", "-f", "-")), rules);
    firewalls.put(node, firewall(node));
  }

  /* A set, because nft may list a chain twice if a speaker renews its own table meanwhile. */
  private Set<String> firewall(String node) {
    return Set.copyOf(run(node, "nft", "--handle", "list table inet firewall").lines().toList());
  }

  private boolean forwards(String node) {
    return hasIps(run(node, "nft", "list ruleset"));
  }

  private boolean hasAddresses(String node) {
    return hasIps(run(node, "ip", "address"));
  }

  private boolean hasIps(String text) {
    return lab.plan().serviceIps().stream().allMatch(text::contains);
  }

  private String run(String node, String... words) {
    return Command.run(lab.network().node(node).command(List.of(words)));
  }

  private static void await(String what, Callable<Boolean> reached) {
    Awaitility.await(what).atMost(LIMIT).until(reached);
  }
}
