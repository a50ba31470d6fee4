package dev.starling.core.health.serviceprobe;

import dev.starling.election.ServiceIp;

/** A TCP port of a service IP. */
public record ServicePort(ServiceIp ip, int port) {
  public String text() {
    return (ip.isIpv6() ? "[" + ip.text() + "]" : ip.text()) + ":" + port;
  }
}
