package dev.starling.chaos.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Steps;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;

/** Makes each mistake on real namespaces, reads the doctor's finding, and runs the printed fix. */
@Steps
@Tag("status")
@Tag("long")
final class DoctorIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String STRANGER = "stranger";

  /** Like {@code ip netns exec}, which would hide the cgroups. */
  private static final String WITH_CGROUPS =
      "mount --rbind /sys/fs/cgroup /mnt; mount -t sysfs sysfs /sys;"
          + " mount --rbind /mnt /sys/fs/cgroup; exec \"$@\"";

  private Lab lab;
  private String owner;
  private String heir;
  private String third;

  @BeforeAll
  void start() {
    lab = new Lab(LabSetup.of(3, Needs.lab()));
    lab.startSpeakers();
    lab.awaitJoined();
    Steadiness.await(lab);
    List<String> order = Plan.order(lab.plan().nodes(), lab.plan().ipv4());
    owner = order.get(0);
    heir = order.get(1);
    third = order.get(2);
  }

  @AfterAll
  void close() {
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  @Order(1)
  void findsTheMistakesOfAHostAndItsFixesRestoreHealth() {
    sh(heir, "sysctl -w net.ipv4.conf.all.arp_ignore=0 net.ipv4.conf.eth0.rp_filter=1");
    sh(heir, "ip link add up.7 type veth peer name up.8; ip link set up.7 up; ip link set up.8 up");
    sh(heir, "ip address add 10.99.0.2/24 dev up.7; ip route add default via 10.99.0.1");
    addStranger();

    Diagnosis sick = doctor(heir);
    assertThat(sick.exitCode()).isEqualTo(3);
    sick.has("announcers", "failure", Plan.macOf(Plan.STRANGER), ipv4(), lab.plan().ipv6());
    doctor(third).has("announcers", "failure", heir + " (" + Plan.macOf(heir), "not the owner");
    sh(heir, sick.has("kernel-arp", "failure", ipv4(), "arp_ignore is 0"));
    sh(heir, sick.has("rp-filter", "warning", "eth0", "up.7"));
    awaitConflict(true);
    doctor(owner).has("announcers", "failure", "Another machine", Plan.macOf(Plan.STRANGER));
    Patience.await(
        "a finding in a standby's verdict",
        LIMIT,
        () -> verdict(heir).contains("address_conflict"),
        () -> verdict(heir));
    assertThat(Ledger.page(lab, owner, "/api/why?q=" + ipv4()))
        .contains("Another machine (" + Plan.macOf(Plan.STRANGER) + ") uses " + ipv4());
    assertThat(Ledger.page(lab, owner, "/metrics"))
        .contains("{cause=\"address_conflict\",peer=\"" + Plan.macOf(Plan.STRANGER) + "\"} 1");
    sh(STRANGER, "ip link set eth0 down");
    // Strict filtering is harmless where the replies leave by the same link.
    sh(third, "sysctl -w net.ipv4.conf.all.rp_filter=1");
    sh(third, "ip route add default via " + Plan.CLIENT_IPV4);

    for (String node : List.of(heir, third)) {
      Diagnosis well = doctor(node);
      // No command can name the gateway that the heir needs.
      assertThat(well.complaints())
          .hasSize(node.equals(heir) ? 1 : 0)
          .allMatch(it -> it.contains("replies to routed clients leave by up.7"));
      assertThat(well.exitCode()).isZero();
      well.passes("speaker", "capabilities", "addresses", "kernel-arp", "rp-filter", "announcers");
      well.passes("peer-path", "peer-clock", "peer-key", "settings");
    }
    awaitConflict(false);
  }

  @Test
  @Order(2)
  void checksThePeersWithoutASpeaker() {
    lab.speaker(third).end(Posix.SIGTERM);
    lab.speaker(third).awaitEnd(LIMIT);
    Diagnosis well = doctor(third, "--strict");
    assertThat(well.complaints()).singleElement().asString().startsWith("No speaker runs");
    assertThat(well.exitCode()).isEqualTo(4);
    well.passes("capabilities", "announcers", "peer-path", "peer-clock", "peer-key");
    well.has("settings", "skipped");

    String drop =
        "nft 'add table ip t; add chain ip t in {type filter hook input priority 0;};"
            + " add rule ip t in ip saddr %s udp dport 7946 drop'";
    sh(third, drop.formatted(Plan.ipv4Of(owner)));
    sh(heir, drop.formatted(Plan.ipv4Of(third)));
    Diagnosis blocked = doctor(third);
    sh(third, "nft delete table ip t");
    sh(heir, "nft delete table ip t");
    blocked.has("peer-path", "failure", "from " + owner + " to this host");
    blocked.has("peer-path", "failure", "from this host to " + heir);

    List<String> late = inside(third, "env", "LD_PRELOAD=" + Needs.fakeTime(), "FAKETIME=-300");
    late.addAll(List.of("FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0"));
    Diagnosis drifted = Diagnosis.of(late, edited("node: " + third, "node: typo"));
    drifted.has("peer-clock", "warning", owner, "ahead of");
    drifted.has("settings", "failure", "calls itself \"typo\"");
    drifted.passes("peer-key");

    Diagnosis.of(inside(third), edited("cluster: lab", "cluster: other"))
        .has("peer-key", "failure", owner, "uses another cluster name");
  }

  @Test
  @Order(3)
  void checksTheHostWithoutASpeaker() {
    String ipv6 = lab.plan().ipv6();
    sh(third, "ip address del " + ipv4() + "/32 dev lo; ip route del default");
    sh(third, "ip address add " + ipv6 + "/64 dev eth0 nodad");
    sh(STRANGER, "ip link set eth0 up");
    lab.files().giveKeys(third, List.of(SpeakerFiles.newKey()));
    Path settings =
        edited(
            "services:",
            """
            bgp:
              localAs: 65001
              frr: {programs: /nonexistent}
              peers: [{address: 192.0.2.1, as: 65000, multihop: true}]
            services:
              - {name: typo, ips: [10.87.0.1], address: owner}""");
    Diagnosis sick = Diagnosis.of(inside(third, "setpriv", "--bounding-set=-net_admin"), settings);
    sick.has("capabilities", "failure", "This process lacks CAP_NET_ADMIN");
    sick.has("peer-key", "failure", owner + " uses another key.");
    sick.has("announcers", "failure", Plan.macOf(Plan.STRANGER), ipv4());
    sick.has("addresses", "warning", "no subnet", "10.87.0.1");
    sick.has("bgp", "failure", "has no bgpd");
    sick.has("bgp", "failure", "no route", "192.0.2.1");
    sh(third, sick.has("addresses", "warning", "No link of this host has " + ipv4()));
    assertThat(sick.has("kernel-arp", "failure", "eth0 has " + ipv6))
        .as("a command that deletes an address which may be in use")
        .isEmpty();
    sh(third, "ip address del " + ipv6 + "/64 dev eth0");
    sh(STRANGER, "ip link set eth0 down");
    lab.files().giveKeys(third, List.of(lab.files().firstKey()));
    doctor(third).passes("addresses", "kernel-arp", "announcers", "peer-key");

    findsWhatTheSpeakerWould();

    Diagnosis lost =
        Diagnosis.of(
            inside(third, "setpriv", "--bounding-set=-net_raw"),
            edited("bind: " + Plan.ipv4Of(third), "bind: 10.77.9.9"));
    lost.has("addresses", "failure", "no address 10.77.9.9");
    lost.has("capabilities", "failure", "CAP_NET_RAW");
    lost.has("announcers", "skipped", "CAP_NET_RAW");
    lost.has("peer-path", "skipped");
  }

  /** A local route, an address on a card that the service does not use, and a peer's service. */
  private void findsWhatTheSpeakerWould() {
    sh(third, "ip link add other type veth peer name other2; ip address add 10.77.0.202 dev other");
    sh(third, "ip route add local 10.77.0.201 dev lo; ip route add default via 10.77.0.203");
    sh(third, "sysctl -w net.ipv4.conf.all.arp_announce=0 net.ipv4.conf.eth0.arp_announce=0");
    String services =
        """
        services:
          - {name: routed, ips: [10.77.0.201]}
          - {name: managed, ips: [10.77.0.202], address: owner}
          - {name: elsewhere, ips: [10.77.0.203], nodes: [%s]}"""
            .formatted(owner);
    Diagnosis sick = Diagnosis.of(inside(third), edited("services:", services));
    sick.has("kernel-arp", "failure", "other has 10.77.0.202");
    sick.has("addresses", "warning", "default gateway", "10.77.0.203");
    sh(third, sick.has("kernel-arp", "failure", "10.77.0.201", "arp_announce is 0"));
    sh(third, "ip link del other; ip route del local 10.77.0.201 dev lo; ip route del default");
  }

  @Test
  @Order(4)
  void findsKubeProxyWithoutStrictArp() {
    Path settings =
        lab.files()
            .write(
                third,
                "kube.yaml",
                "{node: n9, bind: %s, keyFile: key, kubernetes: {namespace: a, kubeconfig: /none}}"
                    .formatted(Plan.ipv4Of(third)));
    sh(third, "ip link add kube-ipvs0 type bridge; ip link set kube-ipvs0 arp off");
    sh(third, "sysctl -w net.ipv4.conf.all.arp_ignore=0");
    String fix = Diagnosis.of(inside(third), settings).has("kernel-arp", "failure", "kube-ipvs0");
    assertThat(fix).contains("strictARP: true");
    // This is what kube-proxy does with strictARP.
    sh(third, "sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2");
    Diagnosis.of(inside(third), settings).passes("kernel-arp");
  }

  @Test
  @Order(5)
  void asksARunningSpeakerAboutItselfAndItsPeers() {
    Needs.routers();
    Path launcher =
        lab.files()
            .write(
                third,
                "launcher",
                """
                #!/bin/sh
                export LD_PRELOAD=%s FAKETIME=+30
                export FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0
                exec setpriv --bounding-set=-net_admin %s "$@"
                """
                    .formatted(Needs.fakeTime(), Needs.home().resolve("bin/starling")));
    Command.run(List.of("chmod", "700", launcher.toString()));
    SpeakerSettings settings =
        lab.files()
            .settings(third)
            .withService("more", List.of("10.77.0.200"), "address: owner, announce: [l2, bgp]")
            .with("bgp", "{localAs: 65001, peers: [{address: " + Plan.CLIENT_IPV4 + ", as: 1}]}");
    lab.files().configure(third, settings);
    lab.speaker(third).startAgain(launcher);
    lab.speaker(heir).end(Posix.SIGKILL);
    Patience.await(
        "the speaker's diagnoses",
        LIMIT,
        () -> Stream.of("peer_silent", "settings_differ").allMatch(status(third)::contains),
        () -> status(third));

    Diagnosis sick = doctor(third);
    sick.has("capabilities", "failure", "The speaker lacks CAP_NET_ADMIN");
    sick.has("peer-clock", "warning", owner, "behind");
    sick.has("peer-path", "failure", "Nothing arrives from " + heir);
    sick.has("peer-key", "skipped", heir);
    sick.has("settings", "failure", owner);
    sick.has("bgp", "failure", Plan.CLIENT_IPV4);
  }

  @Test
  @Order(6)
  void findsACpuLimitThatThrottlesTheSpeaker() throws IOException {
    boolean v1 = Files.exists(Path.of("/sys/fs/cgroup/cpu/cpu.cfs_quota_us"));
    Path root = Path.of(v1 ? "/sys/fs/cgroup/cpu" : "/sys/fs/cgroup");
    Needs.need(Files.isWritable(root), "cannot create a cgroup in " + root);
    Path group = Files.createDirectory(root.resolve(lab.network().node(owner).name()));
    Path limit = group.resolve(v1 ? "cpu.cfs_quota_us" : "cpu.max");
    try {
      Needs.need(Files.exists(limit), "the cgroups have no cpu controller");
      Files.writeString(group.resolve("cgroup.procs"), "" + lab.speaker(owner).processId());
      Files.writeString(limit, "1000");
      Patience.pause(1_500);
      // Enough to answer the doctor; the count of throttled periods remains.
      Files.writeString(limit, "100000");
      String fix = doctor(owner).has("cpu", "warning", limit.toString());
      Command.run(List.of("sh", "-ec", fix));
      assertThat(doctor(owner).toString()).doesNotContain("CPU limit in");
    } finally {
      lab.speaker(owner).end(Posix.SIGKILL);
      lab.speaker(owner).awaitEnd(LIMIT);
      Files.delete(group);
    }
  }

  private String status(String node) {
    try {
      return Ledger.page(lab, node, "/status");
    } catch (LabException | UncheckedIOException e) {
      return e.toString();
    }
  }

  private String verdict(String node) {
    try {
      String page = Ledger.page(lab, node, "/api/cluster");
      return new ObjectMapper().readTree(page).path("verdict").toString();
    } catch (JacksonException | LabException | UncheckedIOException e) {
      return e.toString();
    }
  }

  private String ipv4() {
    return lab.plan().ipv4();
  }

  private void addStranger() {
    lab.network().attach(STRANGER, Plan.STRANGER);
    sh(STRANGER, "ip address add " + ipv4() + "/32 dev eth0");
    sh(STRANGER, "ip address add " + lab.plan().ipv6() + "/128 dev eth0 nodad");
    // One datagram from each IP spares the test the wait for the owner's next sweep.
    sendAsStranger(ipv4(), Plan.ipv4Of(owner));
    sendAsStranger(lab.plan().ipv6(), Plan.ipv6Of(Plan.number(owner)));
  }

  private void sendAsStranger(String from, String to) {
    lab.network()
        .node(STRANGER)
        .call(
            () -> {
              try (var socket = new DatagramSocket(new InetSocketAddress(from, 0))) {
                socket.send(new DatagramPacket(new byte[1], 1, new InetSocketAddress(to, 9)));
              }
              return true;
            });
  }

  private void awaitConflict(boolean reported) {
    String both = "uses " + ipv4() + ", " + lab.plan().ipv6() + " on eth0";
    Patience.await(
        reported ? "the owner reports the stranger" : "the report ends",
        Duration.ofMinutes(1),
        () -> status(owner).contains(reported ? both : "\"problems\":[]"),
        () -> status(owner));
  }

  /** Returns a copy of the third node's settings with one change. */
  private Path edited(String from, String to) {
    try {
      String text = Files.readString(lab.files().configuration(third));
      assertThat(text).contains(from);
      return lab.files().write(third, "edited.yaml", text.replace(from, to));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Diagnosis doctor(String node, String... more) {
    return Diagnosis.of(inside(node), lab.files().configuration(node), more);
  }

  private List<String> inside(String node, String... more) {
    String namespace = "--net=/run/netns/" + lab.network().node(node).name();
    List<String> words = new ArrayList<>(List.of("nsenter", namespace, "unshare", "--mount"));
    words.addAll(List.of("sh", "-ec", WITH_CGROUPS, "sh"));
    words.addAll(List.of(more));
    return words;
  }

  private void sh(String node, String script) {
    assertThat(script).isNotEmpty();
    Command.run(lab.network().node(node).command(List.of("sh", "-ec", script)));
  }
}
