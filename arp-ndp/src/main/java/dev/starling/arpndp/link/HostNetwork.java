package dev.starling.arpndp.link;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;

/** The host's addresses and ARP settings. Reading needs no capability; changes need NET_ADMIN. */
public interface HostNetwork {
  /** The index of {@code lo} in every network namespace. */
  int LOOPBACK = 1;

  /** The sysctls {@code arp_ignore} and {@code arp_announce} of a link, or of {@code all}. */
  record Arp(int ignore, int announce) {}

  /**
   * A link.
   *
   * @param resolves whether the kernel uses ARP and NDP on it
   */
  record Device(int index, String name, boolean resolves, Arp arp) {}

  /**
   * An address on the link with the index {@code device}.
   *
   * @param hostScope whether it has {@code scope host}
   * @param managed whether it has the form that {@link #add} gives it
   * @param validSeconds the remaining lifetime
   */
  record Address(
      InetAddress ip,
      int prefixLength,
      int device,
      boolean hostScope,
      boolean managed,
      long validSeconds) {}

  /**
   * An address that the speaker keeps on the link with the index {@code device}.
   *
   * @param preferred whether IPv6 may select it as a source like any other address
   */
  record ManagedAddress(InetAddress ip, int prefixLength, int device, boolean preferred) {
    /** Returns a single address on {@code lo}. */
    public static ManagedAddress onLoopback(InetAddress ip) {
      return new ManagedAddress(ip, 8 * ip.getAddress().length, LOOPBACK, /* preferred= */ false);
    }
  }

  List<Device> devices() throws IOException;

  List<Address> addresses() throws IOException;

  /** Returns the values of {@code net.ipv4.conf.all}. */
  Arp arpOfAll() throws IOException;

  /** Returns the indexes of the VRF devices. */
  Set<Integer> vrfs() throws IOException;

  /** Whether {@code lo} takes IPv6 addresses. */
  boolean hasIpv6();

  /** Whether the kernel delivers packets for {@code ip} to this host. */
  boolean isLocal(InetAddress ip) throws IOException;

  /** Whether this process may change addresses. Changes nothing. */
  boolean mayChange() throws IOException;

  /** Raises the sysctls of a link, unless it has vanished. */
  void setArp(int device, Arp arp) throws IOException;

  /** Adds an address for some seconds, unless it is there. */
  void add(ManagedAddress address, int seconds) throws IOException;

  /** Replaces the lifetime of an address. */
  void renew(ManagedAddress address, int seconds) throws IOException;

  /** Removes an address, if it is there. */
  void remove(ManagedAddress address) throws IOException;
}
