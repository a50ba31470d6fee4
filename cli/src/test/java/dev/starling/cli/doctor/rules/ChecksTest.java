package dev.starling.cli.doctor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.cli.doctor.rules.AnnouncerCheck.Members;
import dev.starling.cli.doctor.rules.AnnouncerCheck.Question;
import dev.starling.cli.doctor.rules.AnnouncerCheck.Survey;
import dev.starling.cli.doctor.rules.ReversePathCheck.Ingress;
import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Obstacle;
import dev.starling.settings.Configs;
import dev.starling.settings.config.Fault;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.DrainCheck;
import dev.starling.status.cluster.IpPage;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The cases that a lab cannot produce cheaply. DoctorIT has the mistakes on real namespaces. */
class ChecksTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.100");
  private static final Map<String, String> MACS = Map.of("m1", "n1", "m2", "n2");

  private static List<String> levels(List<Finding> findings) {
    return findings.stream().map(each -> each.level().word()).toList();
  }

  private static List<String> announcers(Members members, String... macs) {
    Survey survey = new Survey(Map.of(new Question("eth0", IP), Set.of(macs)), List.of(), false);
    return levels(AnnouncerCheck.judge(survey, Set.of(IP), 1, members));
  }

  private static SpeakerView view(String nodes) throws IOException {
    String json = "{'node':'n1','nodes':[" + nodes + "]}";
    byte[] bytes = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    return new SpeakerView(Json.read(bytes, ClusterStatus.class), Json.empty(IpPage.class));
  }

  @Test
  void aPodIsNotAdvisedToAskForRealTime() {
    assertThat(CpuCheck.judge(new CpuCheck.Load(List.of(), 75.0, false), null, true))
        .extracting(Finding::remedy)
        .containsExactly("Raise resources.requests.cpu of the speaker's container.");
  }

  @Test
  void theWayToTheRoutersIsNoInterface() throws IOException {
    assertThat(view("{'self':true,'usableLinks':['bgp/static','eth0']}").interfaces())
        .containsExactly("eth0");
  }

  @Test
  void everyUnusableLinkHasACause() {
    assertThat(
            List.of(
                LinkInfo.absent("e"),
                unplugged(false, ""),
                unplugged(true, ""),
                unplugged(true, "br0")))
        .map(HostAddressCheck::whyUnusable)
        .containsExactly(
            "no such interface", "the link is down", "no carrier", "port of br0: name br0 instead");
  }

  private static LinkInfo unplugged(boolean up, String portOf) {
    MacAddress mac = new MacAddress(1);
    return new LinkInfo("e", true, 2, up, false, 0, mac, false, portOf, 1500, List.of());
  }

  @Test
  void aServiceThatNoNodeCanServeIsAFailure() throws IOException {
    String down = "{'cause':'service_down','message':'No node can serve db.','remedy':'Run `x`.'}";
    SpeakerView view = view("{'self':true}],'verdict':{'findings':[" + down + "]},'pools':[");
    assertThat(MemberCheck.judge(view, true, List.of()))
        .contains(Topic.SPEAKER.failure("No node can serve db.", "Run 'x'."));
  }

  @Test
  void aReplacedWitnessIsNoFaultOfTheAddresses() throws IOException {
    SpeakerView view = view("{'self':true,'report':{'problems':[{'cause':'witness_replaced'}]}}");
    assertThat(MemberCheck.judge(view, true, List.of()))
        .contains(Topic.SPEAKER.failure("", ""))
        .noneMatch(it -> it.check() == Topic.ADDRESSES);
  }

  @Test
  void aHostThatCannotKeepConnectionsIsAWarning() throws IOException {
    SpeakerView view = view("{'self':true,'report':{'problems':[{'cause':'connections_no_dup'}]}}");
    assertThat(MemberCheck.judge(view, true, List.of()))
        .contains(Topic.CONNECTIONS.warning("", ""));
    assertThat(ConnectionCheck.ofKernel(Obstacle.NO_DUP).remedy())
        .contains("modprobe", "connections.drain: 0s");
    assertThat(ConnectionCheck.ofKernel(Obstacle.NO_NET_ADMIN).isBad()).isFalse();
  }

  @Test
  void theConnectionCheckPassesOnlyWithTestedPathsAndACleanVerdict() throws IOException {
    String self = "{'self':true,'drainCoverage':{},'report':{'problems':[%s]}}";
    SpeakerView calm = view(self.formatted(""));
    var passed = new DrainCheck("n1", 0L, 0, 2, List.of(), 0, List.of());
    var old = new PathStatus.Path("n2", "eth0", "ipv4", PathStatus.UNTESTED, "it is old");
    var lost = new Problem("connections_path_failed", "n2", "lost", "");
    assertThat(connections(calm, passed)).containsExactly("pass");
    assertThat(levels(ConnectionCheck.ofSpeaker(calm))).containsExactly("skipped");
    assertThat(connections(calm, new DrainCheck("n1", 0L, 0, 1, List.of(old), 1, List.of())))
        .containsExactly("skipped");
    assertThat(connections(calm, new DrainCheck("n1", 0L, 0, 1, List.of(), 0, List.of(lost))))
        .containsExactly("warning");
    assertThat(connections(view(self.formatted("{'cause':'connections_no_dup'}")), passed))
        .as("beside the warning of MemberCheck")
        .isEmpty();
    String verdict = "],'verdict':{'findings':[{'cause':'connections_path_failed'}]},'pools':[";
    assertThat(connections(view(self.formatted("") + verdict), passed)).containsExactly("warning");
  }

  private static List<String> connections(SpeakerView view, DrainCheck check) {
    return levels(ConnectionCheck.ofSpeaker(new SpeakerView(view.cluster(), view.ips(), check)));
  }

  @Test
  void aConntrackTableThatIsNearlyFullIsAWarning() {
    assertThat(ConnectionCheck.ofTable(799, 1_000, false)).isEmpty();
    assertThat(ConnectionCheck.ofTable(-1, -1, false)).isEmpty();
    assertThat(ConnectionCheck.ofTable(800, 1_000, false))
        .extracting(Finding::command)
        .containsExactly("sysctl -w net.netfilter.nf_conntrack_max=2000");
  }

  @Test
  void anUnprivilegedContainerGetsNoCommandThatOnlyItsHypervisorCanRun() {
    var quota = new CpuCheck.Quota(Path.of("/sys/fs/cgroup/cpu.max"), 100, 50);
    var found = new ArrayList<>(ConnectionCheck.ofTable(800, 1_000, true));
    found.addAll(CpuCheck.judge(new CpuCheck.Load(List.of(quota), 75.0, true), null, false));
    assertThat(found)
        .hasSize(3)
        .allSatisfy(it -> assertThat(it.remedy()).contains("unprivileged container", "hypervisor"))
        .allMatch(it -> it.command().isEmpty());
  }

  @Test
  void aContainersLimitsMatterOnlyForTheSettingsThatReachThem() {
    var plain = Configs.extended(Configs.THREE);
    var demanding = Configs.extended(Configs.THREE + "realtime: true\nconnections: {reset: true}");
    assertThat(levels(ContainerCheck.judge(plain, false, 212_992))).containsExactly("pass");
    assertThat(levels(ContainerCheck.judge(demanding, true, 4 << 20))).containsExactly("pass");
    assertThat(ContainerCheck.judge(demanding, false, 212_992))
        .satisfiesExactly(
            it -> assertThat(it.remedy()).contains("hypervisor", "lxc.prlimit.rtprio"),
            it -> assertThat(it.remedy()).contains("hypervisor", "net.core.rmem_max"));
  }

  @Test
  void anOwnerWithoutAReportIsNeitherAStrangerNorAPass() {
    Members old = new Members(MACS, Set.of("n3"), Map.of(IP, "n3"), List.of());
    assertThat(announcers(old, "m3")).containsExactly("skipped");
    assertThat(announcers(old, "m3", "m4")).containsOnly("failure");
    Members known = new Members(MACS, Set.of("n3"), Map.of(IP, "n1"), List.of());
    assertThat(announcers(known, "m1")).containsExactly("pass");
    assertThat(announcers(known, "m3")).containsExactly("failure");
  }

  @Test
  void oneUnknownHostIsProbablyAPeerThatIsMissingFromTheView() throws IOException {
    List<String> missing =
        Members.of(
                view("{'name':'n2','expected':true,'member':true},{'name':'n3','expected':true}"))
            .missing();
    for (String owner : List.of("", "n1", "n2")) {
      Members members = new Members(MACS, Set.of("n3"), Map.of(IP, owner), missing);
      Survey survey = new Survey(Map.of(new Question("eth0", IP), Set.of("m3")), List.of(), false);
      assertThat(AnnouncerCheck.judge(survey, Set.of(IP), 1, members))
          .singleElement()
          .satisfies(
              each -> {
                assertThat(each.message()).contains("m3", "probably a peer").endsWith("view: n3.");
                assertThat(each.remedy()).contains("peer-path").doesNotContain("keepalived");
              });
      assertThat(announcers(members, "m3", "m4")).containsOnly("failure");
    }
    Members split = new Members(MACS, Set.of("n3"), Map.of(IP, "n2"), missing);
    assertThat(announcers(split, "m2", "m3")).containsExactly("warning");
  }

  @Test
  void withoutASpeakerOnePeerMayAnswer() {
    Members peers = new Members(MACS, Set.of(), Map.of(), List.of());
    assertThat(announcers(peers, "m2")).containsExactly("pass");
    assertThat(announcers(peers, "m1", "m2")).containsOnly("failure");
  }

  @Test
  void strictFilteringMattersOnlyWhereNoRouteLeadsBack() {
    Set<String> own = Set.of("eth0.7");
    Set<String> other = Set.of("eth1");
    List<Ingress> good =
        List.of(
            new Ingress("eth0.7", 2, other, other),
            new Ingress("eth0.7", 1, own, Set.of()),
            new Ingress("eth0.7", 1, own, Set.of("eth0.7", "eth1")));
    assertThat(levels(ReversePathCheck.judge(good))).containsExactly("pass");
    Finding bad = ReversePathCheck.judge(List.of(new Ingress("eth0.7", 1, other, own))).getFirst();
    assertThat(bad.level()).isEqualTo(Finding.Level.FAILURE);
    assertThat(bad.command()).isEqualTo("sysctl -w net/ipv4/conf/eth0.7/rp_filter=2");
  }

  @Test
  void aLinkNameCannotBreakOutOfACommand() {
    assertThat(Phrases.sysctl("a';b", "rp_filter", 2))
        .isEqualTo("'net.ipv4.conf.a'\\'';b.rp_filter=2'");
  }

  @Test
  void aLateSpeakerAndPressureAreWarnings() throws IOException {
    CpuCheck.Load busy = new CpuCheck.Load(List.of(), 75.0, false);
    assertThat(CpuCheck.judge(busy, view("{'name':'n2','report':{'strained':true}}"), false))
        .allMatch(Finding::isBad)
        .extracting(Finding::message)
        .containsExactly(
            "The speaker runs late on n2, and may stall.",
            "Tasks waited for a CPU during 75% of the last minute.");
    SpeakerView realtime = view("{'self':true,'report':{'scheduling':'realtime'}}");
    assertThat(levels(CpuCheck.judge(busy, realtime, false))).containsExactly("pass");
    assertThat(levels(CpuCheck.judge(new CpuCheck.Load(null, null, false), null, false)))
        .containsExactly("skipped");
  }

  @Test
  void aPeerInItsRestartGraceIsAwaited() throws IOException {
    SpeakerView view =
        view("{'name':'n1','self':true,'state':'ACTIVE'},{'name':'n2','state':'RESTARTING'}");
    assertThat(MemberCheck.judge(view, true, List.of()))
        .filteredOn(Finding::isBad)
        .extracting(Finding::message)
        .containsExactly("n2 keeps its IPs within its restart grace, and has no speaker.");
  }

  @Test
  void aChangeThatNeedsARestartIsNoFaultOfTheFile() throws IOException {
    SpeakerView view =
        view(
            """
            {'name':'n1','self':true,'state':'ACTIVE',
             'report':{'settings':{'faults':['a.yaml: port: this change needs a restart']}}}
            """);
    assertThat(MemberCheck.judge(view, true, List.of()))
        .filteredOn(Finding::isBad)
        .extracting(Finding::remedy)
        .containsExactly("Restart the speaker of n1, or undo the change.");
  }

  @Test
  void aRefusedFileIsJudgedByItsFirstFaultAndNotByItsWords() throws IOException {
    String node =
        """
        {'name':'n1','self':true,'state':'ACTIVE',
         'report':{'settings':{'faults':['%s'],'firstFault':%s}}}
        """;
    SpeakerView restart = view(node.formatted("other words", "{'needsRestart':true}"));
    SpeakerView faulty =
        view(node.formatted("this change needs a restart", "{'line':3,'column':7}"));

    assertThat(MemberCheck.judge(restart, true, List.of()))
        .filteredOn(Finding::isBad)
        .extracting(Finding::remedy)
        .containsExactly("Restart the speaker of n1, or undo the change.");
    assertThat(MemberCheck.judge(faulty, true, List.of()))
        .filteredOn(Finding::isBad)
        .extracting(Finding::remedy)
        .containsExactly("Correct the file; 'starling check' lists every fault.");
    assertThat(MemberCheck.judge(faulty, true, List.of(new Fault(3, 7, "port", "is bad", ""))))
        .noneMatch(Finding::isBad);
  }

  @Test
  void peersAreComparedOnlyAsFarAsTheyReport() throws IOException {
    SpeakerView view =
        view(
            """
            {'name':'n1','self':true,'state':'ACTIVE','key':'a',
             'report':{'settings':{'values':{'detection.timeout':'200ms'}}}},
            {'name':'n2','member':true,'key':'b',
             'report':{'clockOffsetMillis':-61000,'settings':{'values':{'detection.timeout':'1s'}}}},
            {'name':'old','member':true,'key':'a','lastHeardMillis':3}
            """);
    assertThat(MemberCheck.judge(view, true, List.of()))
        .extracting(each -> each.level().word() + " " + each.check().word() + " " + each.message())
        .contains(
            "pass peer-path UDP passes both ways: n2, old.",
            "warning peer-clock The clock of n2 is 61 s behind this host's, so the times in their logs differ.",
            "skipped peer-clock Too old to report: old.",
            "warning peer-key The newest key of n2 is b, and this speaker's is a.",
            "warning settings n2 differs in detection.timeout (1s there, 200ms here).",
            "skipped settings Too old to report: old.");
  }

  @Test
  void theReportHasEveryCheckAndNoPassBesideAFailure() {
    List<Finding> found = new ArrayList<>(List.of(Topic.BGP.pass("up")));
    IntStream.range(0, 25).forEach(i -> found.add(Topic.BGP.failure("down " + i, "repair")));
    DoctorReport report = DoctorReport.of("n1", found, "not run");
    assertThat(report.findings())
        .extracting(Finding::check)
        .hasSameElementsAs(
            EnumSet.complementOf(EnumSet.of(Topic.CONNECTIONS, Topic.GATEWAY, Topic.CONTAINER)));
    assertThat(report.count(Finding.Level.PASS)).isZero();
    assertThat(report.count(Finding.Level.FAILURE)).isEqualTo(20);
    assertThat(report.findings().getLast().message()).isEqualTo("5 more findings are not shown.");
  }
}
