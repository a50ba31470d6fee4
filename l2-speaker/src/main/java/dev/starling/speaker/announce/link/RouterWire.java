package dev.starling.speaker.announce.link;

import dev.starling.arpndp.link.EchoSocket;
import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.responder.WitnessProbe;
import dev.starling.arpndp.wire.EchoPacket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.announce.l2.RouterUpdate;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.probe.NeighbourSocket;
import dev.starling.netfilter.probe.RouterCapture;
import dev.starling.speaker.hostprobe.ProbingCard;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The frames and sockets of one {@link RouterUpdate}. For one thread. */
final class RouterWire implements RouterUpdate.Wire {
  private static final Logger LOG = LoggerFactory.getLogger(RouterWire.class);

  private final PortTable table;
  private final Port port;
  private final ServiceIp router;
  private final BooleanSupplier routed;
  private final long token = ThreadLocalRandom.current().nextLong();
  private @Nullable NeighbourSocket neighbours;
  private @Nullable MacAddress mac;
  private @Nullable RouterCapture capture;
  private @Nullable EchoSocket control;

  /** {@code routed} tests for BGP, with which a router may rightly send to another node. */
  RouterWire(PortTable table, Port port, ServiceIp router, BooleanSupplier routed) {
    this.table = table;
    this.port = port;
    this.router = router;
    this.routed = routed;
  }

  @Override
  public boolean owns(ServiceIp ip) {
    return table.answers(port.name(), ip);
  }

  @Override
  public void resolve() {
    ProbingCard card = port.probingCard();
    MacAddress own = card == null ? null : card.mac();
    try {
      if (neighbours == null && card != null && own != null) {
        neighbours = new NeighbourSocket(card.index(), own, card.sources(), router.isIpv6());
      }
      if (neighbours != null) {
        neighbours.ask(router, null);
      }
    } catch (IOException e) {
      LOG.debug("cannot ask for the router {}: {}", router, e.getMessage());
    }
  }

  @Override
  public boolean pollResolution() {
    if (neighbours != null) {
      neighbours.read((ip, found) -> mac = ip.equals(router) ? found : mac);
    }
    return mac != null;
  }

  /** A broadcast would also reach the old owner of a planned move, which would defend the IP. */
  @Override
  public void request(ServiceIp ip) {
    MacAddress own = port.info().mac();
    if (mac != null && own != null) {
      port.send(WitnessProbe.unicastFrom(ip.address(), router.address(), mac, own));
    }
  }

  @Override
  public void ping(ServiceIp ip) {
    endTest();
    LinkInfo link = port.info();
    MacAddress own = link.mac();
    MacAddress to = pollResolution() ? mac : null;
    // The router must have the same route for both sources.
    var beside = port.subnetAddresses().stream().filter(it -> it.subnet().contains(ip)).findFirst();
    if (to == null
        || own == null
        || beside.isEmpty()
        || routed.getAsBoolean()
        || !port.isGateway(router.address())) {
      return;
    }
    InetAddress node = beside.get().ip().address();
    try {
      capture = new RouterCapture(link.index(), ip, router, to);
      control = new EchoSocket(node, token);
      var echo = new EchoPacket(ip.isIpv6(), token);
      // The node's request is second, so that the router's rate limit cannot fake a failure.
      for (InetAddress from : List.of(ip.address(), node)) {
        port.send(echo.frame(new Ethernet(to, own), from, router.address()));
      }
    } catch (IOException e) {
      LOG.debug("cannot test the router {}: {}", router, e.getMessage());
    }
  }

  @Override
  public boolean hasFailed() {
    boolean[] answered = {false};
    if (control != null) {
      control.read(_ -> answered[0] = true);
    }
    return answered[0] && capture != null && !capture.hasPacket();
  }

  private void endTest() {
    Optional.ofNullable(capture).ifPresent(RouterCapture::close);
    Optional.ofNullable(control).ifPresent(EchoSocket::close);
    capture = null;
    control = null;
  }

  void close() {
    endTest();
    Optional.ofNullable(neighbours).ifPresent(NeighbourSocket::close);
  }
}
