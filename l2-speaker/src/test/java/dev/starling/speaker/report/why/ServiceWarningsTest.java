package dev.starling.speaker.report.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Owners;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.Silence;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.WithheldReason;
import dev.starling.kube.pipeline.ClusterService;
import dev.starling.speaker.Samples;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.status.StatusFeatures;
import dev.starling.status.why.ElectionReasons;
import dev.starling.status.why.KubernetesReasons;
import dev.starling.status.why.Reason;
import dev.starling.status.why.Subject;
import dev.starling.status.why.Suspect;
import dev.starling.status.why.WarningSchedule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** From a speaker's state to the texts of its Warnings. */
class ServiceWarningsTest {
  private static final String WEB = "shop/web";
  private static final ServiceIp IP = ServiceIp.of("10.0.0.9");

  private final WarningSchedule schedule = new WarningSchedule(StatusFeatures.ALL);
  private String withheld = "";
  private List<SpeakerStatus.IpStatus> elected = List.of();
  private BgpReport bgp = BgpReport.NONE;
  private String peer = "{}";
  private boolean leader = true;
  private int questions;
  private long nowNanos;
  private final WhyRoute why =
      new WhyRoute(
          _ -> state(),
          _ -> {
            questions++;
            return Map.of("n3", peer.replace('\'', '"'));
          });
  private final Suspects suspects =
      new Suspects(
          () -> withheld.isEmpty() ? Map.of() : Map.of(WEB, withheld),
          this::status,
          () -> bgp,
          () -> Set.of(IP));

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NOT_LOAD_BALANCER", "OTHER_CLASS"})
  void eachReasonOfThePlanHasTheCauseAndRemedyOfWhy(WithheldReason reason) {
    withheld = reason.word();
    assertWarned(KubernetesReasons.service(withheld));
    leader = false;
    assertThat(after(2)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"ANSWERED_ELSEWHERE", "STALE_PLAN"})
  void eachSilenceHasTheCauseAndRemedyOfWhy(Silence silence) {
    elect(silence);
    leader = silence != Silence.IP_OF_GATEWAY && silence != Silence.IP_OF_LINK;
    assertWarned(ElectionReasons.silence(silence.name(), StatusFeatures.ALL));
  }

  @Test
  void anIpThatMayBeAnsweredHasNoWarning() {
    elect(Silence.STALE_PLAN);
    assertThat(after(200)).isEmpty();
    elect(Silence.ANSWERED_ELSEWHERE);
    assertThat(after(200)).isEmpty();
    elect(null);
    assertThat(after(200)).isEmpty();
  }

  @Test
  void aNewServiceHasTimeToStartItsPodsAndItsWarningIsRenewedWithinAnHour() {
    withheld = "noServableEndpoint";
    assertThat(after(118)).isEmpty();
    String first = after(4);
    assertThat(first).contains("no ready endpoint");
    assertThat(after(40 * 60)).isEqualTo(first);
    assertThat(after(15 * 60)).isEqualTo(first + " This has lasted for over 45 min.");
  }

  @Test
  void aPendingServiceIsWarnedOfWithinSecondsIfThisSpeakerAssignsNothing() {
    var pending = Map.of(WEB, new Suspect(Suspect.NO_ALLOCATOR, false));
    assertThat(schedule.update(pending, (_, _) -> "why", 0)).isEmpty();
    assertThat(schedule.update(pending, (_, _) -> "why", 6_000_000_000L)).containsOnlyKeys(WEB);
  }

  @Test
  void aServiceWhoseIpIsAnnouncedForAnotherIsNotAnnounced() {
    elect(null);
    withheld = "ipTaken";
    assertWarned(KubernetesReasons.service(withheld));
    assertThat(why.explain(Subject.of(WEB)).announced()).isFalse();
    assertThat(why.explain(Subject.of(IP.text())).announced()).isTrue();
  }

  @Test
  void aRoutedServiceHasAWarningOnlyIfNoMemberReachesARouter() {
    var service =
        new RoutedService(WEB, new TreeSet<>(Set.of(IP)), List.of(), false, false, false, "");
    var routes = List.of(new BgpStatus.Route(service, IP, "nodeExcludeLabel"));
    bgp =
        new BgpReport(
            new BgpStatus(BgpPlan.NONE, routes, BgpStatus.FastWithdrawal.OFF, List.of()),
            bgp.routing(),
            bgp.frr());
    String answer = "{'services':[{'name':'shop/web'}],'ips':[{'ip':'10.0.0.9','route':{%s}}]}";
    peer = answer.formatted("'down':['10.0.0.1']");
    assertThat(after(28)).isEmpty();
    assertThat(after(4)).contains("n3 sends no route because no BGP session with 10.0.0.1");
    peer = answer.formatted("'delivered':true");
    assertThat(after(30)).isEmpty();
    assertThat(questions).isEqualTo(2);
  }

  @Test
  void manyIdleServicesAreLimitedAndHideNoFault() {
    Map<String, Suspect> all = new HashMap<>(Map.of(WEB, new Suspect("ipTaken", false)));
    for (int i = 0; i < 2_000; i++) {
      all.put("idle/s" + i, new Suspect("noServableEndpoint", false));
    }
    Map<String, String> texts = Map.of();
    for (int i = 0; i < 130; i++) {
      int before = texts.size();
      texts = schedule.update(all, (_, it) -> it.code(), i * 2_000_000_000L);
      assertThat(texts.size() - before).isLessThanOrEqualTo(WarningSchedule.EXAMINED_MAX);
    }
    assertThat(texts).hasSize(WarningSchedule.SERVICES_MAX).containsKey(WEB);
  }

  private void assertWarned(Reason reason) {
    assertThat(after(122)).contains(reason.clause(), reason.remedy());
    assertThat(questions).isZero();
    assertThat(why.explain(Subject.of(WEB)).toString()).contains(reason.clause(), reason.remedy());
  }

  private void elect(@Nullable Silence silence) {
    boolean owned = silence == null;
    elected =
        List.of(
            new SpeakerStatus.IpStatus(
                IP.text(),
                WEB,
                "AVAILABLE",
                owned ? "n1" : null,
                owned,
                owned,
                silence,
                List.of(),
                new TreeMap<>(),
                new TreeSet<>(),
                0));
  }

  private String after(int seconds) {
    var nodes = new TreeSet<>(Set.of("n1"));
    var owners =
        new Owners(
            new TreeMap<>(),
            new TreeSet<>(),
            new Plan(nodes, state().catalog().services()),
            nodes,
            leader,
            Set.of());
    Map<String, String> texts = Map.of();
    for (int i = 0; i < seconds; i += 2) {
      nowNanos += 2_000_000_000L;
      texts = schedule.update(suspects.find(owners, nowNanos), why.examiner(), nowNanos);
    }
    return texts.getOrDefault(WEB, "");
  }

  private SpeakerStatus status() {
    SpeakerStatus it = Samples.status();
    return new SpeakerStatus(
        "n1",
        0,
        it.state(),
        0,
        "",
        true,
        2,
        true,
        it.permit(),
        it.view(),
        it.links(),
        elected,
        List.of());
  }

  private Answerer state() {
    var plan =
        ServicePlan.alike(
            WEB, new TreeSet<>(Set.of(IP)), new TreeSet<>(Set.of("eth0")), null, false);
    var service =
        new ClusterService(WEB, List.of(IP.text()), withheld, "", Map.of(), null, Set.of());
    var catalog =
        new Catalog(
            elected.isEmpty() ? List.of() : List.of(plan), List.of(), bgp, List.of(service));
    return new Answerer(new StatusAssembler(status()).build(), null, catalog);
  }
}
