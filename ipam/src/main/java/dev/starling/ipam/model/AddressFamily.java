package dev.starling.ipam.model;

import dev.starling.election.ServiceIp;

/** An address family. */
public enum AddressFamily {
  IPV4,
  IPV6;

  public static AddressFamily of(ServiceIp ip) {
    return ip.isIpv6() ? IPV6 : IPV4;
  }

  @Override
  public String toString() {
    return this == IPV4 ? "IPv4" : "IPv6";
  }
}
