package dev.starling.netfilter.wake;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.netlink.NetlinkReplyReader;
import dev.starling.election.ServiceIp;

/** Readers that check that each address of a route or a neighbour comes from the datagram. */
public final class NextHopsCheck {
  private NextHopsCheck() {}

  public static NetlinkReplyReader.Reader route(String datagram) {
    return message -> {
      ServiceIp gateway = NextHops.Route.of(message).gateway();
      if (gateway != null) {
        assertThat(datagram).contains(new String(gateway.address().getAddress(), ISO_8859_1));
      }
      return true;
    };
  }

  public static NetlinkReplyReader.Reader neighbour(String datagram) {
    return message -> {
      ServiceIp ip = NextHops.ipOf(message);
      if (ip != null) {
        assertThat(datagram).contains(new String(ip.address().getAddress(), ISO_8859_1));
      }
      byte[] address = NextHops.Neighbour.of(message).address();
      if (address != null) {
        assertThat(datagram).contains(new String(address, ISO_8859_1));
      }
      return true;
    };
  }
}
