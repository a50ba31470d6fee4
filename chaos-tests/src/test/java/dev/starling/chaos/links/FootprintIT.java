package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.LinkSettings;
import dev.starling.arpndp.link.Netlink;
import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.netfilter.HostChange;
import dev.starling.netfilter.ResetGuard;
import dev.starling.netfilter.footprint.Footprint;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a removal restores in a real kernel, and what it leaves to other programs. */
@Tag("links")
@Tag("light")
class FootprintIT {
  private static final int LINK = 77;

  private final Lab lab = new Lab(LabSetup.of(2, Needs.lab()));
  private final KernelHost host = new KernelHost("n1", lab.network().node("n1"), false);
  private final Netlink netlink = new Netlink();
  private final LinkSettings settings = new LinkSettings(netlink);

  @BeforeEach
  void addALink() {
    host.namespace.ip(
        "link add r0 index 77 up type veth peer name r1\nlink set r1 up\naddress add 10.7.0.1/24 dev r0\n");
    sh(
        "for name in arp_ignore arp_announce promote_secondaries; do echo 0 | tee {all,r0}/$name; done");
  }

  @AfterEach
  void close() {
    lab.close();
  }

  @Test
  void theSysctlsReturnWithTheLastAddressUnlessAnotherProgramHasSetThem() {
    var address =
        new HostNetwork.ManagedAddress(InetAddress.ofLiteral("10.7.0.80"), 24, LINK, true);
    onHost(() -> netlink.setArp(LINK, new HostNetwork.Arp(1, 2)));
    onHost(() -> netlink.add(address, 100));
    assertThat(sh("ip route show table 1459999999"))
        .as("sysctl record 1")
        .contains("throw 127.0.0.77 proto 146 scope link metric 4864");
    onHost(settings::repair);
    sh("ip route flush table all proto 146; echo 2 >r0/arp_ignore");
    onHost(settings::repair);
    assertThat(host.remove(Footprint.ARP)).isEmpty();
    Stream.of(Footprint.values()).forEach(host::remove);
    assertThat(sh("cat r0/{arp_ignore,arp_announce,promote_secondaries}").lines())
        .containsExactly("2", "0", "0");
    assertThat(sh("ip route show table all proto 146")).isBlank();
  }

  @Test
  void theQdiscStaysForAnotherProgramsFilter() {
    try (var guard = new ResetGuard("lab")) {
      onHost(() -> guard.set(Set.of(LINK), KernelHost.IPS));
    }
    sh("tc filter add dev r0 ingress bpf bytecode '1,6 0 0 0'");
    Stream.of(Footprint.values()).forEach(host::remove);
    assertThat(sh("tc filter show dev r0 egress")).isBlank();
    assertThat(sh("tc filter show dev r0 ingress")).contains("bpf");
  }

  @Test
  void theUnitsCleanupRemovesOnlyTheRoutesOfServices() {
    sh(
        "ip route add 10.8.0.0/16 dev r0 proto 146; ip route add default via 10.7.0.2 proto 146 table 1460000000 metric 947000");
    host.run(Needs.home().resolve("bin/starling").toString(), "cleanup", "--expired");
    assertThat(sh("ip route show table all proto 146")).contains("default").doesNotContain("10.8.");
  }

  @Test
  void checkWarnsOfTheAddressesAndRoutesThatAChangeAffects(@TempDir Path folder)
      throws IOException {
    sh("ip address add 10.7.0.9/32 dev lo; ip route add 10.8.0.0/15 dev r1");
    Files.writeString(folder.resolve("key"), "the-key-of-a-host-with-neighbours");
    Path file =
        Files.writeString(
            folder.resolve("settings.yaml"),
            """
        {node: n1, bind: 10.7.0.1, keyFile: key, oneNodeCluster: true, services: [{name: web,
          ips: [10.7.0.80], address: owner, routes: [{to: 10.8.0.0/16, via: 10.7.0.2}]}]}
        """);
    assertThat(
            sh(
                "'"
                    + Needs.home()
                    + "/bin/starling' check "
                    + file
                    + " 2>&1 | tr -s '[:space:]' ' '"))
        .contains("r0 stops answering ARP for 10.7.0.9 on lo", "reaches 10.8.0.0/16 by r1");
  }

  private void onHost(HostChange.Removal change) {
    host.namespace.call(
        () -> {
          change.run();
          return true;
        });
  }

  private String sh(String script) {
    return host.run("bash", "-ec", "cd /proc/sys/net/ipv4/conf; " + script);
  }
}
