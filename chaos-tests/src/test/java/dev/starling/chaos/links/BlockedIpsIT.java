package dev.starling.chaos.links;

import static dev.starling.chaos.links.KernelHost.IPS;
import static dev.starling.chaos.links.KernelHost.IPV4;
import static dev.starling.chaos.links.KernelHost.IPV6;
import static dev.starling.chaos.links.KernelHost.soon;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.BlockTable;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.footprint.Footprint;
import dev.starling.speaker.apps.primary.BlockKeeper;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What a client sees that still sends to n1, while the test plays the core of n1's speaker. */
@Tag("hosts")
@Tag("light")
class BlockedIpsIT extends KernelCase {
  private final KernelHost host = new KernelHost("n1", lab.network().node("n1"), false);
  private final KernelHost other = new KernelHost("n2", lab.network().node("n2"), false);
  private final BlockingQueue<PrimaryReport> reports = new LinkedBlockingQueue<>();
  private final BlockKeeper keeper = new BlockKeeper("lab", reports::add);
  private long version;

  private enum Seen {
    ACCEPTED,
    REFUSED,
    SILENCE
  }

  @BeforeEach
  void sendTheClientToTheHost() {
    opened.add(keeper::close);
    addAddresses(host);
    routeTo(host);
  }

  @Test
  void aClientWaitsWhileItsIpIsBlockedAndThenGoesOn() throws IOException, InterruptedException {
    var streams = connect(host);
    keeper.begin();
    block(IPS);
    assertThat(seenBy(client)).containsOnly(Seen.SILENCE);
    assertThat(seenBy(host.namespace)).containsOnly(Seen.REFUSED);
    assertThat(attempt(client, host.address(false))).isEqualTo(Seen.REFUSED);
    for (var each : streams) {
      each.client().getOutputStream().write(1);
    }
    Patience.pause(100);
    for (var each : streams) {
      assertThat(each.server().getInputStream().available()).isZero();
    }

    block(Set.of(IPV6));
    assertThat(seenBy(client)).containsExactly(Seen.REFUSED, Seen.SILENCE);
    block(Set.of());
    for (var each : streams) {
      assertThat(each.server().getInputStream().read()).isOne();
    }
    assertThat(host.ruleset()).isBlank();
  }

  @Test
  void aContainerBehindADnatIsBlockedButAPrimaryBehindThisRouterIsNot()
      throws InterruptedException {
    opened.add(other.namespace.call(() -> new ServerSocket(PORT)));
    host.run("sysctl", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
    host.run(
        "nft",
        """
        table inet docker {
          chain in { type nat hook prerouting priority dstnat;
            ip daddr %s dnat to %s; ip6 daddr %s dnat to %s; }
          chain out { type nat hook postrouting priority srcnat; ct status dnat masquerade; }
        }
        """
            .formatted(IPV4, other.address(false), IPV6, other.address(true)));
    awaitClientSees(Seen.ACCEPTED);
    keeper.begin();
    block(IPS);
    assertThat(seenBy(client)).containsOnly(Seen.SILENCE);

    host.run("nft", "delete table inet docker");
    addAddresses(other);
    for (ServiceIp ip : IPS) {
      host.namespace.ip("addr del " + ip + (ip.isIpv6() ? "/128" : "/32") + " dev lo");
      host.namespace.ip("route add " + ip + " via " + other.address(ip.isIpv6()));
    }
    awaitClientSees(Seen.ACCEPTED);
  }

  @Test
  void theHostStillFindsANeighbourThatItAsksFromABlockedIp() throws InterruptedException {
    host.namespace.ip("addr del %s/128 dev lo%naddr add %1$s dev eth0 nodad".formatted(IPV6));
    other.namespace.ip("route add " + IPV6 + " dev eth0");
    keeper.begin();
    block(IPS);
    host.namespace.ip("neigh flush dev eth0");
    String neighbour = other.address(true).text();

    assertThat(new Ping(host.namespace, neighbour, "-c1 -I " + IPV6).finish()).isZero();

    assertThat(host.run("ip", "neigh", "show", neighbour)).contains("REACHABLE");
  }

  @Test
  void aFirewallsReloadNeitherLiftsABlockNorBringsOneBack(@TempDir Path folder)
      throws IOException, InterruptedException {
    keeper.begin();
    block(IPS);
    Path saved = Files.writeString(folder.resolve("saved"), assertLoadsAtBoot(host));
    host.run("nft", "flush ruleset");
    awaitClientSees(Seen.SILENCE);

    block(Set.of());
    host.run("nft", "-f", saved.toString());
    // An expiry would leave the table.
    soon().until(() -> host.ruleset().isBlank());
    assertThat(seenBy(client)).containsOnly(Seen.REFUSED);
    assertThat(reports).isEmpty();
  }

  @Test
  void aBlockIsRenewedUntilTheSpeakerStops() throws InterruptedException {
    keeper.begin();
    block(IPS);
    Patience.pause(11_000);
    assertThat(seenBy(client)).containsOnly(Seen.SILENCE);
    assertThat(host.ruleset().lines().filter(it -> it.contains("set ips-"))).hasSize(2);

    keeper.close();

    assertThat(seenBy(client)).containsOnly(Seen.REFUSED);
    assertThat(host.ruleset()).isBlank();
  }

  @Test
  void aDeadSpeakersBlockEndsByExpiryByCleanupOrByTheNextSpeaker() throws InterruptedException {
    leaveBlock(Duration.ofMillis(200));
    awaitClientSees(Seen.REFUSED);

    leaveBlock(Duration.ofMinutes(5));
    assertThat(host.remove(Footprint.BLOCK))
        .containsExactly("removed the nftables table starling_block-lab");
    assertThat(seenBy(client)).containsOnly(Seen.REFUSED);

    leaveBlock(Duration.ofMinutes(5));
    ask(Set.of());
    assertThat(seenBy(client)).as("before the speaker has its port").containsOnly(Seen.SILENCE);
    host.namespace.call(Executors.callable(keeper::begin, true));
    awaitConfirmation();
    assertThat(seenBy(client)).containsOnly(Seen.REFUSED);
  }

  @Test
  void aRefusedBlockIsConfirmedAndWarnedOfOnce() throws InterruptedException {
    var log = new ListAppender<ILoggingEvent>();
    var logger = (Logger) LoggerFactory.getLogger(BlockKeeper.class);
    logger.setLevel(Level.WARN);
    log.start();
    logger.addAppender(log);
    opened.add(() -> logger.detachAppender(log));
    // The kernel refuses to move an existing chain to another hook.
    host.run(
        "nft",
        "table ip starling_block-lab { chain not-primary { type filter hook input priority 0; }; }");
    keeper.begin();

    block(IPS);
    assertThat(seenBy(client)).containsExactly(Seen.REFUSED, Seen.SILENCE);
    Patience.pause(4_500);
    block(Set.of(IPV4));

    keeper.close();
    assertThat(log.list).singleElement().asString().contains("cannot block the IPs");
  }

  private void block(Set<ServiceIp> ips) throws InterruptedException {
    ask(ips);
    awaitConfirmation();
  }

  /** The thread starts in the namespace of its caller. */
  private void ask(Set<ServiceIp> ips) {
    var request = new PrimaryRequest.Block(++version, ips);
    host.namespace.call(Executors.callable(() -> keeper.block(request), true));
  }

  private void awaitConfirmation() throws InterruptedException {
    assertThat(reports.poll(LIMIT_MILLIS, TimeUnit.MILLISECONDS))
        .isEqualTo(new PrimaryReport.Blocked(version));
  }

  private void leaveBlock(Duration lifetime) {
    for (ServiceIp ip : IPS) {
      host.namespace.call(
          () -> {
            try (var table = new BlockTable("lab", Family.of(ip))) {
              table.write(Set.of(ip), lifetime);
            }
            return true;
          });
    }
  }

  private void awaitClientSees(Seen expected) {
    soon().untilAsserted(() -> assertThat(seenBy(client)).containsOnly(expected));
  }

  /** Connects to the IPv4 address, and then to the IPv6 address. */
  private static List<Seen> seenBy(Namespace from) {
    return List.of(attempt(from, IPV4), attempt(from, IPV6));
  }

  private static Seen attempt(Namespace from, ServiceIp ip) {
    return from.call(() -> attempt(ip));
  }

  private static Seen attempt(ServiceIp ip) throws IOException {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(ip.address(), PORT), 400);
      return Seen.ACCEPTED;
    } catch (ConnectException _) {
      return Seen.REFUSED;
    } catch (SocketTimeoutException _) {
      return Seen.SILENCE;
    }
  }
}
