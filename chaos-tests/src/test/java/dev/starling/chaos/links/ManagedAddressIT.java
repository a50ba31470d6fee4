package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerSettings;
import dev.starling.chaos.observe.EchoServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three hosts without any preparation, whose speakers manage the addresses. */
@Tag("links")
@Tag("long")
class ManagedAddressIT extends ServedCase {
  private static final int NODES = 3;
  private static final Duration SOON = Duration.ofSeconds(3);

  /** The lifetime of 5 s, which the kernel rounds up. */
  private static final Duration EXPIRY = Duration.ofSeconds(8);

  @Override
  protected LabSetup setup() {
    return LabSetup.of(NODES, Needs.lab()).withObserver().with(all -> withMode(all, "owner"));
  }

  private static SpeakerSettings withMode(SpeakerSettings settings, String mode) {
    return settings
        .withoutServices()
        .withService("web", Plan.of(NODES).serviceIps(), "address: " + mode);
  }

  /** A lab starts with the manual set-up, from which an operator migrates. */
  @BeforeAll
  void removeTheManualSetUp() {
    assertThat(awaitProblem(heir, "address_permanent")).contains(lab.plan().ipv4(), "on lo");
    for (String node : nodes) {
      assertThat(addresses(node)).hasSize(2).allMatch(line -> line.contains("valid_lft forever"));
      lab.network().node(node).ip("address flush dev lo scope global\n");
      sysctl(node, "arp_ignore", 0);
      sysctl(node, "arp_announce", 0);
    }
    awaitOnly(owner);
    Patience.await(
        "the problem ends", SOON, () -> problem(heir, "address_permanent").isEmpty(), () -> "");
    Patience.pause(1_200);
    Steadiness.await(lab);
  }

  @Test
  void plannedMovesLoseNothingAndEveryStandbyReachesTheOwner() {
    others(owner).forEach(node -> assertReaches(node, owner));
    Watch watch = Watch.start(lab);
    drain(owner, true);
    awaitOnly(heir);
    assertReaches(owner, heir);
    Steadiness.await(lab, Expected.of(nodes).withCandidates(others(owner)));
    drain(owner, false);
    awaitOnly(owner);
    assertReaches(heir, owner);
    Steadiness.await(lab);

    stopOwner();
    assertThat(addresses(owner)).isEmpty();
    awaitServedBy(heir);
    watch.nothingLost();
  }

  @Test
  void theAddressesOfAKilledAndOfAStoppedSpeakerExpireAndItsKernelStaysSilent() {
    kill(owner);
    awaitServedBy(heir);
    Watch watch = Watch.start(lab);
    assertThat(addresses(owner)).hasSize(2);
    Patience.pause(500);
    watch.onlyFrom(heir);

    speaker(heir).signal(Posix.SIGSTOP);
    try {
      String last = others(owner, heir).getFirst();
      awaitServedBy(last);
      awaitOnly(last, EXPIRY);
      assertReaches(owner, last);
      assertReaches(heir, last);
    } finally {
      speaker(heir).signal(Posix.SIGCONT);
    }
  }

  @Test
  void aNodeWithoutTheCapabilityOrWithUnsafeSysctlsSaysSoAndYields() throws IOException {
    Path launcher = lab.files().scratch(owner).resolve("without-net-admin");
    Files.writeString(
        launcher,
        "#!/bin/sh\nexec setpriv --bounding-set -net_admin '%s' \"$@\"\n"
            .formatted(setup().launcher()));
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    sysctl(owner, "arp_ignore", 4);
    try {
      assertThat(awaitProblem(owner, "address_unsafe")).contains("all.arp_ignore is 4");
      awaitServedBy(heir);
    } finally {
      stopOwner();
      sysctl(owner, "arp_ignore", 0);
    }
    speaker(owner).startAgain(launcher);
    try {
      Steadiness.await(lab, Expected.of(nodes).withCandidates(others(owner)));
      assertThat(awaitProblem(owner, "address_denied")).contains("CAP_NET_ADMIN");
      awaitOnly(heir);
      String file = lab.files().configuration(owner).toString();
      assertThat(run(owner, "sh", "-c", "\"$0\" check \"$1\" 2>&1", launcher.toString(), file))
          .contains("warning: address:", "lacks CAP_NET_ADMIN");
    } finally {
      stopOwner();
      speaker(owner).startAgain(setup().launcher());
    }
  }

  @Test
  void aStopLeavesOnlyAnAddressWithConnectionsUntilTheNextSpeakerOrACleanup() throws IOException {
    String ip = lab.plan().ipv4();
    keepConnections();
    try (ServerSocket server = lab.network().node(owner).call(() -> new ServerSocket(0));
        Socket client = lab.network().client().call(() -> new Socket(ip, server.getLocalPort()));
        Socket accepted = server.accept()) {
      accepted.setSoTimeout(5_000);
      stopOwner();
      awaitServedBy(heir);
      Watch watch = Watch.start(lab);
      Patience.pause(EXPIRY.toMillis());
      watch.onlyFrom(heir);
      assertThat(addresses(owner))
          .singleElement()
          .asString()
          .contains(ip)
          .containsPattern("valid_lft 2\\d\\dsec");
      client.getOutputStream().write(1);
      assertThat(accepted.getInputStream().read()).isEqualTo(1);

      lab.files()
          .configure(
              owner,
              withMode(lab.files().settings(owner), "owner, connections: {drain: 5m}")
                  .withDrain(true));
      startIfEnded(owner);
      Steadiness.await(lab, Expected.of(nodes).withCandidates(others(owner)));
      Patience.pause(EXPIRY.toMillis());
      client.getOutputStream().write(2);
      assertThat(accepted.getInputStream().read()).as("an inherited drain").isEqualTo(2);

      stopOwner();
      assertThat(run(owner, setup().launcher().toString(), "cleanup"))
          .contains("address " + ip, "table starling-lab");
      assertThat(addresses(owner)).isEmpty();
      assertThat(run(owner, "nft", "list", "tables")).doesNotContain("starling-lab");
    } finally {
      lab.files().configure(owner, withMode(lab.files().settings(owner), "owner").withDrain(false));
      others(owner).forEach(node -> setMode(node, "owner"));
    }
  }

  @Test
  void aSpeakerThatStallsDuringItsStopStillLeavesTheAddress() throws IOException {
    String ip = lab.plan().ipv4();
    String third = others(owner, heir).getFirst();
    keepConnections();
    try (ServerSocket server = lab.network().node(owner).call(() -> new ServerSocket(0));
        Socket client = lab.network().client().call(() -> new Socket(ip, server.getLocalPort()));
        Socket accepted = server.accept()) {
      accepted.setSoTimeout(5_000);
      Watch watch = Watch.start(lab);
      // The drain waits for the third speaker, so the stall begins before its end.
      speaker(third).signal(Posix.SIGSTOP);
      speaker(owner).end(Posix.SIGTERM);
      Patience.await(
          "the drain",
          SOON,
          () ->
              watch.events(owner).stream()
                  .anyMatch(it -> it.fields().path("to").asString().equals("DRAINING")),
          speaker(owner).log()::lastLines);
      speaker(owner).signal(Posix.SIGSTOP);
      speaker(third).signal(Posix.SIGCONT);
      Patience.pause(2_000);
      speaker(owner).signal(Posix.SIGCONT);
      speaker(owner).awaitEnd(EXIT_LIMIT);

      awaitServedBy(heir);
      assertThat(addresses(owner))
          .singleElement()
          .asString()
          .containsPattern("valid_lft \\d{3}sec");
      client.getOutputStream().write(1);
      assertThat(accepted.getInputStream().read()).isEqualTo(1);
    } finally {
      speaker(third).signal(Posix.SIGCONT);
      run(owner, setup().launcher().toString(), "cleanup");
      lab.files().configure(owner, withMode(lab.files().settings(owner), "owner"));
      others(owner).forEach(node -> setMode(node, "owner"));
    }
  }

  private void keepConnections() {
    nodes.forEach(node -> setMode(node, "healthy, connections: {drain: 5m}"));
    for (String node : nodes) {
      Patience.await(
          "the table of " + node,
          EXPIRY,
          () -> run(node, "nft", "list", "tables").contains("starling"),
          speaker(node).log()::lastLines);
    }
  }

  private void stopOwner() {
    speaker(owner).end(Posix.SIGTERM);
    speaker(owner).awaitEnd(EXIT_LIMIT);
  }

  @Test
  void aChangeOfTheModeAppliesAtOnce() {
    setMode(heir, "healthy");
    awaitCount(heir, 2, SOON);
    assertReaches(heir, heir);
    assertThat(Ledger.page(lab, heir, "/status"))
        .contains("\"address\":\"healthy\",\"addressOn\":[\"lo\"]");

    setMode(heir, "none");
    awaitCount(heir, 0, SOON);
    Patience.await(
        "a warning",
        SOON,
        () -> Ledger.page(lab, heir, "/status").contains("address_missing"),
        () -> Ledger.page(lab, heir, "/status"));
    assertThat(Ledger.page(lab, heir, "/metrics"))
        .doesNotContain("address_missing")
        .contains("starling_address_errors_total 0");
    setMode(heir, "owner");
  }

  @Test
  void aDeletedAddressReturnsAndANewLinkIsSecured() {
    lab.network()
        .node(owner)
        .ip(
            "address del %s/32 dev lo\naddress del %s/128 dev lo\n"
                .formatted(lab.plan().ipv4(), lab.plan().ipv6()));
    awaitOnly(owner);

    lab.network().node(heir).ip("link add late0 type veth peer name late1\n");
    String folder = "/proc/sys/net/ipv4/conf/late0/";
    Supplier<String> values =
        () -> run(heir, "cat", folder + "arp_ignore", folder + "arp_announce");
    Patience.await("safe sysctls", SOON, () -> values.get().strip().equals("1\n2"), values);
    lab.network().node(heir).ip("link del late0\n");
  }

  @Test
  void outgoingConnectionsUseTheServiceIpWhereverItIs() throws IOException {
    String routes =
        """
        owner, together: true, routes: [{to: %s, interface: eth0, source: %s}, \
        {to: "%s", interface: eth0, source: "%s"}, {to: default, via: %1$s}]"""
            .formatted(
                Plan.CLIENT_IPV4, lab.plan().ipv4(), Plan.ipv6Of(Plan.CLIENT), lab.plan().ipv6());
    for (String node : nodes) {
      sysctl(node, "rp_filter", 1);
      setMode(node, routes);
    }
    try {
      for (String node : nodes) {
        Supplier<String> status = () -> Ledger.page(lab, node, "/status");
        Patience.await("the reload", SOON, () -> status.get().contains("serviceRoutes"), status);
      }
      Steadiness.await(lab);
      awaitRoutes(owner, 4, SOON);
      others(owner).forEach(node -> awaitRoutes(node, 0, SOON));
      assertSources(owner, lab.plan().serviceIps());
      assertSources(heir, List.of(Plan.ipv4Of(heir), Plan.ipv6Of(heir)));
      assertThat(Ledger.page(lab, owner, "/status")).contains("\"state\":\"installed\"");

      // The default route leaves with the IP, which must not count as a fault of the host.
      Patience.pause(1_200);
      drain(owner, true);
      awaitRoutes(owner, 0, SOON);
      awaitRoutes(heir, 4, SOON);
      Patience.pause(1_500);
      drain(owner, false);
      awaitRoutes(owner, 4, SOON);
      awaitRoutes(heir, 0, SOON);
      Steadiness.await(lab);

      kill(owner);
      awaitServedBy(heir);
      awaitRoutes(heir, 4, SOON);
      assertSources(heir, lab.plan().serviceIps());
      awaitRoutes(owner, 0, EXPIRY.plusSeconds(3));
      assertSources(owner, List.of(Plan.ipv4Of(owner), Plan.ipv6Of(owner)));
    } finally {
      lab.files().configure(owner, withMode(lab.files().settings(owner), "owner"));
      others(owner).forEach(node -> setMode(node, "owner"));
      nodes.forEach(node -> sysctl(node, "rp_filter", 0));
    }
    awaitRoutes(heir, 0, SOON);
  }

  /** The client plays a server, which has to resolve the source again. */
  private void assertSources(String node, List<String> sources) throws IOException {
    lab.network().client().ip("neighbour flush all\n");
    List<String> servers = List.of(Plan.CLIENT_IPV4, Plan.ipv6Of(Plan.CLIENT));
    for (int i = 0; i < servers.size(); i++) {
      try (ServerSocket server = lab.network().client().call(() -> new ServerSocket(0));
          Socket socket = new Socket()) {
        var target = new InetSocketAddress(servers.get(i), server.getLocalPort());
        lab.network().node(node).call(() -> connect(socket, target));
        try (Socket accepted = server.accept()) {
          assertThat(accepted.getInetAddress()).isEqualTo(InetAddress.ofLiteral(sources.get(i)));
        }
      }
    }
  }

  private static Socket connect(Socket socket, InetSocketAddress target) throws IOException {
    socket.connect(target, (int) SOON.toMillis());
    return socket;
  }

  /** The kernel lists an expired IPv6 route for a while, but does not use it. */
  private void awaitRoutes(String node, int count, Duration limit) {
    Supplier<String> routes =
        () ->
            run(node, "ip", "route", "show", "table", "all", "proto", "146")
                .replaceAll("throw .*\n?", "");
    Patience.await(
        node + " has " + count + " routes",
        limit,
        () -> routes.get().lines().filter(line -> !line.contains("expires -")).count() == count,
        () -> routes.get() + speaker(node).log().lastLines());
  }

  @Test
  @Tag("speed")
  void measureFailovers() {
    measure(
        "kill -9 with address: owner",
        () -> speaker(owner).end(Posix.SIGKILL),
        () -> startIfEnded(owner));
  }

  private void setMode(String node, String mode) {
    lab.files().configure(node, withMode(lab.files().settings(node), mode));
    speaker(node).signal(Posix.SIGHUP);
  }

  /** One attempt, which is too short for a repeated SYN or ARP request. */
  private void assertReaches(String from, String server) {
    for (String ip : lab.plan().serviceIps()) {
      String name =
          lab.network()
              .node(from)
              .call(
                  () -> {
                    try (Socket socket = new Socket()) {
                      socket.connect(new InetSocketAddress(ip, EchoServer.PORT), 900);
                      socket.setSoTimeout(900);
                      return new String(
                          socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                    }
                  });
      assertThat(name).as("the node that %s reaches at %s", from, ip).isEqualTo(server);
    }
  }

  private void awaitOnly(String node) {
    awaitOnly(node, SOON);
  }

  private void awaitOnly(String node, Duration limit) {
    awaitCount(node, 2, limit);
    others(node).forEach(other -> awaitCount(other, 0, limit));
  }

  private void awaitCount(String node, int count, Duration limit) {
    Patience.await(
        node + " has " + count + " service IPs",
        limit,
        () -> addresses(node).size() == count,
        () -> addresses(node) + "\n" + speaker(node).log().lastLines());
  }

  private List<String> addresses(String node) {
    return run(node, "ip", "-oneline", "address")
        .lines()
        .filter(
            line -> lab.plan().serviceIps().stream().anyMatch(ip -> line.contains(" " + ip + "/")))
        .toList();
  }

  private void sysctl(String node, String name, int value) {
    Path file = Path.of("/proc/sys/net/ipv4/conf/all", name);
    lab.network().node(node).call(() -> Files.writeString(file, Integer.toString(value)));
  }

  private String run(String node, String... words) {
    return Command.run(lab.network().node(node).command(List.of(words)));
  }
}
