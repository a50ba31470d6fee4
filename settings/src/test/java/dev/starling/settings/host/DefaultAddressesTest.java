package dev.starling.settings.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DefaultAddressesTest {
  private static final String IP = "192.0.2.100";
  private static final String WEB = "{name: web, ips: [" + IP + "]}";

  private final FakeHost host = new FakeHost();
  private final List<String> beyondLimit = new ArrayList<>();

  private List<String> modes(String services, boolean asSpeaker) throws IOException {
    host.configure("192.0.2.1", FakeHost.CARD);
    SpeakerSettings config =
        Configs.extended(
            """
            node: n1
            keyFile: key
            peers: [{name: n1, address: 192.0.2.1}, {name: n2, address: 192.0.2.2}]
            bgp: {localAs: 65001, peers: [{address: 192.0.2.254, as: 65000}]}
            services: [%s]
            """
                .formatted(services));
    SpeakerSettings chosen = DefaultAddresses.on(host, config, asSpeaker, beyondLimit::add);
    assertThat(host.changes).isEmpty();
    return chosen.services().stream().map(service -> service.address().word()).toList();
  }

  private List<String> modes(String services) throws IOException {
    return modes(services, true);
  }

  @Test
  void theSpeakerAddsTheIpsUnlessTheFileSaysOtherwise() throws IOException {
    assertThat(
            modes(
                WEB
                    + ", {name: anycast, ips: [10.0.0.1], announce: [bgp]}"
                    + ", {name: forwarded, ips: [10.0.0.2], address: none}"))
        .containsExactly("owner", "healthy", "none");
  }

  @Test
  void aHostThatAcceptsAllIpsOfAServiceStaysAsItIs() throws IOException {
    host.configure("10.0.0.1", HostNetwork.LOOPBACK);
    host.configure("10.0.0.2", FakeHost.DUMMY);
    host.localRoutes.add(InetAddress.ofLiteral("10.0.0.3"));
    host.configure("10.0.0.4", HostNetwork.LOOPBACK);
    assertThat(
            modes(
                "{name: all, ips: [10.0.0.1, 10.0.0.2, 10.0.0.3]},"
                    + " {name: some, ips: [10.0.0.4, 10.0.0.5]}"))
        .containsExactly("none", "owner");
  }

  @Test
  void anOwnerThatRestartsOrReloadsGoesOnRenewingItsAddress() throws IOException {
    host.lease(IP, 35);
    assertThat(modes(WEB)).containsExactly("owner");
  }

  @Test
  void theAddressOfARunningKeepalivedDoesNotCount() throws IOException {
    host.configure(IP, FakeHost.CARD);
    assertThat(modes(WEB)).containsExactly("owner");
  }

  @Test
  void aSpeakerWithoutNetAdminLeavesTheAddressesToTheHost() throws IOException {
    host.capable = false;
    assertThat(modes(WEB)).containsExactly("none");
    assertThat(modes(WEB, false)).containsExactly("owner");
  }

  @Test
  void ipsThatCannotBeManagedAreLeftToTheHost() throws IOException {
    var many = IntStream.range(0, 999).mapToObj(i -> "10.1." + i / 250 + "." + (1 + i % 250));
    assertThat(
            modes(
                "{name: local, ips: ['fe80::1']}, {name: two, ips: [10.0.0.1, 10.0.0.2]}, "
                    + WEB
                    + ", {name: last, ips: [10.0.0.3]}, {name: many, address: owner, ips: "
                    + many.toList()
                    + "}"))
        .containsExactly("none", "none", "owner", "none", "owner");
    assertThat(beyondLimit).containsExactly("two", "last");
  }
}
