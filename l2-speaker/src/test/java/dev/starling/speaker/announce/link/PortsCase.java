package dev.starling.speaker.announce.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.wire.ArpPacket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.speaker.loop.EventQueue;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The ports of node n1, and the world that they are told of. */
abstract class PortsCase {
  static final MacAddress STRANGER = new MacAddress(0x0200_0000_0009L);
  static final LinkInfo UP = FakeOpener.up("eth0");

  final List<Throwable> broken = new ArrayList<>();
  final List<String> kept = new ArrayList<>();
  final SortedMap<String, List<InetAddress>> routes = new TreeMap<>();
  final EventQueue queue = new EventQueue(() -> 0, broken::add);
  final FakeOpener opener = new FakeOpener();
  final PortTable table = new PortTable(this::now, () -> Long.MAX_VALUE);
  final FakeInterfaces interfaces = new FakeInterfaces();
  long now;

  final Ports ports =
      new Ports(
          table,
          queue,
          new Ports.Host(
              this::now,
              opener,
              (link, ips, anew) -> kept.add(link.name() + " " + ips.size() + (anew ? " anew" : "")),
              () -> routes,
              interfaces,
              (_, _, _) -> false),
          () -> Long.MAX_VALUE,
          Runnable::run);

  private long now() {
    return now;
  }

  List<LinkState> links() throws InterruptedException {
    return events().stream()
        .filter(Event.LinkSeen.class::isInstance)
        .map(event -> ((Event.LinkSeen) event).link())
        .toList();
  }

  List<Event> events() throws InterruptedException {
    List<Event> events = new ArrayList<>();
    while (queue.poll(0) instanceof EventQueue.Happened happened) {
      events.add(happened.event());
    }
    assertThat(broken).isEmpty();
    return events;
  }

  static byte[] question(String target) {
    return arp("192.0.2.7", target);
  }

  static byte[] arp(String sender, String target) {
    return new ArpPacket(
            new Ethernet(MacAddress.BROADCAST, STRANGER),
            ArpPacket.Operation.REQUEST,
            STRANGER,
            IpAddresses.ipv4(InetAddress.ofLiteral(sender).getAddress(), 0),
            MacAddress.ZERO,
            IpAddresses.ipv4(InetAddress.ofLiteral(target).getAddress(), 0))
        .encode();
  }
}
