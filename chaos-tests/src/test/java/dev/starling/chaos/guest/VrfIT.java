package dev.starling.chaos.guest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.nodes.LogEvent;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Service links in a VRF. The application accepts connections from every VRF. */
@Tag("long")
@Tag("links")
@Tag("alone")
class VrfIT extends GuestCase {
  @BeforeEach
  void addVrf() {
    stop("TERM");
    rack.bond("active-backup");
    guest.ip("link add blue group 1 up type vrf table 10");
  }

  @Test
  void aNodeYieldsWhileItsVrfLacksTheRouteOrTheAddress() {
    serveOn("bond0");
    guest.ip("link del vlan10");
    rack.vlan("link bond0 master blue");
    awaitSteady();
    assertThat(status()).doesNotContain("link_no_route", "address_outside_vrf");

    guest.ip("route add unreachable default metric 9999 vrf blue\nroute del 10.78.0.0/16 vrf blue");
    awaitServedBy(PEER, List.of(TAGGED.getFirst()));
    awaitStatus("no route for replies to 10.78.0.0/16 on vlan10");
    guest.ip("route add 10.78.0.0/16 dev vlan10 vrf blue");
    awaitSteady();

    moveLocalRule(0, 32_765);
    try {
      awaitServedBy(PEER, TAGGED);
      awaitStatus("vlan10 is in the VRF blue");
      List<LogEvent> releases = events(PEER, "released");
      Patience.pause(5_000);
      assertThat(events(PEER, "released"))
          .as("once the addresses have left lo")
          .isEqualTo(releases);
      awaitServedBy(GUEST, UNTAGGED);

      putOnDummy(TAGGED);
      awaitSteady();
    } finally {
      moveLocalRule(32_765, 0);
    }
  }

  @Test
  void aSpeakerNamesTheRemediesForBindAndForAnIpOnTheVrfDevice() {
    guest.ip("link set bond0 master blue\naddress add fd77::100/128 dev blue nodad");
    rack.address("bond0");
    start("", "none");
    awaitStatus("ip vrf exec");
    stop("KILL");

    guest.sh("cd /proc/sys/net/ipv4/conf/all; echo 1 >arp_ignore; echo 2 >arp_announce");
    guest.ip("address add 127.0.0.1/8 dev blue");
    putOnDummy(UNTAGGED);
    start("ip vrf exec blue", "none");
    await("a warning", () -> log(GUEST).contains("The VRF device blue has fd77::100"));
    guest.ip("address del fd77::100/128 dev blue");
    awaitServedBy(GUEST, UNTAGGED);
  }

  private void putOnDummy(List<String> ips) {
    guest.ip("link add ips group 1 master blue up type dummy");
    ips.forEach(ip -> guest.ip("address add " + ip + " dev ips"));
  }

  private void moveLocalRule(int from, int to) {
    for (String rule : List.of("ip -4 rule", "ip -6 rule")) {
      guest.sh(rule + " add table local pref " + to + "; " + rule + " del pref " + from);
    }
  }
}
