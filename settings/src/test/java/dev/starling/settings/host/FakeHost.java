package dev.starling.settings.host;

import dev.starling.arpndp.link.HostNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A host with {@code lo}, a card and a dummy link, which records every change. */
public final class FakeHost implements HostNetwork {
  public static final int CARD = 2;
  public static final int DUMMY = 3;

  public final List<Device> devices =
      new ArrayList<>(
          List.of(
              new Device(LOOPBACK, "lo", false, new Arp(0, 0)),
              new Device(CARD, "eth0", true, new Arp(0, 0)),
              new Device(DUMMY, "dummy0", false, new Arp(0, 0))));
  public final List<Address> addresses = new ArrayList<>();
  public final Set<InetAddress> localRoutes = new HashSet<>();
  public final List<String> changes = new ArrayList<>();

  /** The operations that fail. */
  public final Set<String> failing = new HashSet<>();

  public Arp all = new Arp(0, 0);
  public boolean ipv6 = true;
  public boolean capable = true;

  public void configure(String ip, int device) {
    addresses.add(
        new Address(
            InetAddress.ofLiteral(ip),
            ip.contains(":") ? 64 : 24,
            device,
            false,
            false,
            0xffff_ffffL));
  }

  public void lease(String ip, int seconds) {
    put(ManagedAddress.onLoopback(InetAddress.ofLiteral(ip)), seconds);
  }

  private void put(ManagedAddress address, int seconds) {
    delete(address);
    addresses.add(
        new Address(
            address.ip(),
            address.prefixLength(),
            address.device(),
            address.device() == LOOPBACK,
            true,
            seconds));
  }

  private void delete(ManagedAddress address) {
    addresses.removeIf(each -> each.device() == address.device() && each.ip().equals(address.ip()));
  }

  public void cardHas(Arp arp) {
    devices.set(1, new Device(CARD, "eth0", true, arp));
  }

  private void perform(String operation, String subject) throws IOException {
    failIfTold(operation);
    changes.add(operation + " " + subject);
  }

  private void failIfTold(String operation) throws IOException {
    if (failing.contains(operation)) {
      throw new IOException("No buffer space available");
    }
  }

  @Override
  public List<Device> devices() throws IOException {
    failIfTold("read");
    return List.copyOf(devices);
  }

  @Override
  public List<Address> addresses() {
    return List.copyOf(addresses);
  }

  @Override
  public Arp arpOfAll() {
    return all;
  }

  @Override
  public Set<Integer> vrfs() {
    return Set.of();
  }

  @Override
  public boolean hasIpv6() {
    return ipv6;
  }

  @Override
  public boolean isLocal(InetAddress ip) {
    return localRoutes.contains(ip) || addresses.stream().anyMatch(each -> each.ip().equals(ip));
  }

  @Override
  public boolean mayChange() {
    return capable;
  }

  @Override
  public void setArp(int device, Arp arp) throws IOException {
    perform("sysctl", device + " " + arp.ignore() + " " + arp.announce());
    devices.replaceAll(
        each -> each.index() == device ? new Device(device, each.name(), true, arp) : each);
  }

  @Override
  public void add(ManagedAddress address, int seconds) throws IOException {
    perform("add", address.ip().getHostAddress());
    put(address, seconds);
  }

  @Override
  public void renew(ManagedAddress address, int seconds) throws IOException {
    perform("renew", address.ip().getHostAddress());
    put(address, seconds);
  }

  @Override
  public void remove(ManagedAddress address) throws IOException {
    perform("remove", address.ip().getHostAddress());
    delete(address);
  }
}
