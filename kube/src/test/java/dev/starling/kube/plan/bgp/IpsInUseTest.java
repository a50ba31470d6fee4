package dev.starling.kube.plan.bgp;

import static dev.starling.kube.model.bgp.BgpKind.ADVERTISEMENT;
import static dev.starling.kube.model.bgp.BgpKind.PEER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Community;
import dev.starling.frr.model.Export;
import dev.starling.kube.accept.rules.Acceptance;
import dev.starling.kube.model.AdvertisedPool;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ServicePods;
import dev.starling.kube.model.ServiceTraffic;
import dev.starling.kube.plan.Unplanned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What is announced, on layer 2 and by BGP, after an IP in use has lost its pool or advertisement.
 */
class IpsInUseTest extends ReviewCase {
  private static final String IP = "198.51.100.1";
  private static final String MAIN = "'addresses':['198.51.100.0/24']";
  private static final String ELSEWHERE = "'addresses':['203.0.113.0/24']";
  private static final String TYPO = "'addresses':['198.51.100.0/244']";

  private final Speaker running = new Speaker();
  private List<Object> announced = List.of();

  @BeforeEach
  void announce() {
    cluster.put(PEER, "tor", BgpCluster.TOR);
    pool("main", MAIN);
    advertise("ad", "main", "a");
    web("one", IP);
    announced = running.announces();
    assertAnnounced(running, true);
  }

  private void advertise(String name, String pool, String rack) {
    String spec =
        "'ipAddressPools':['%s'],'nodeSelectors':[{'matchLabels':{'rack':'%s'}}]"
            .formatted(pool, rack);
    layer2(name, spec + ",'interfaces':['eth1']");
    cluster.put(ADVERTISEMENT, name, spec + ",'communities':['65000:1']");
  }

  private void unadvertise() {
    cluster.layer2.remove("ad");
    cluster.delete(ADVERTISEMENT, "ad");
  }

  private void web(String uid, String ip) {
    cluster.service("web", "'uid':'" + uid + "'", "", ip);
  }

  private static void assertAnnounced(Speaker speaker, boolean expected) {
    BgpPlanner.Result result = speaker.plan();
    assertThat(result.planned().plan().services()).as("layer 2").hasSize(expected ? 1 : 0);
    assertThat(result.bgp().services()).as("BGP").hasSize(expected ? 1 : 0);
  }

  private void passADay() {
    running.review();
    nowNanos += Duration.ofDays(1).toNanos();
  }

  private void assertUnchangedForGood() {
    passADay();
    assertThat(running.announces()).isEqualTo(announced);
    assertThat(new Speaker().announces()).as("after a restart").isEqualTo(announced);
  }

  @ParameterizedTest
  @ValueSource(strings = {ELSEWHERE, "'addresses':['198.51.100.128/25']", ""})
  void anIpOutlastsItsRangeAndItsPool(String spec) {
    cluster.pools.remove("main");
    if (!spec.isEmpty()) {
      pool("main", spec);
    }
    assertUnchangedForGood();
    assertThat(running.review().inUse().entries())
        .singleElement()
        .extracting(it -> it.text() + ". " + it.remedy())
        .asString()
        .contains(
            "app/web keeps [" + IP + "]", "no pool has it", "kubectl -n app patch service web")
        .contains("run 'kubectl starling release main' instead");
  }

  @Test
  void aSpeakerThatWasDownDuringTheEditKeepsTheIpToo() {
    cluster.pools.remove("main");
    assertThat(new Speaker().announces()).isEqualTo(announced);
  }

  @ParameterizedTest
  @ValueSource(strings = {TYPO, ELSEWHERE, MAIN})
  void aSyncThatReplacesPoolAndAdvertisementsInterruptsNothingInAnyOrder(String spec) {
    for (int seed = 0; seed < 24; seed++) {
      var test = new IpsInUseTest();
      test.announce();
      List<Runnable> steps =
          new ArrayList<>(
              List.of(
                  () -> test.pool("lan", spec),
                  () -> test.advertise("new", "lan", "a"),
                  () -> test.cluster.pools.remove("main"),
                  test::unadvertise));
      Collections.shuffle(steps, new Random(seed));
      for (Runnable step : steps) {
        step.run();
        assertThat(test.running.announces()).as("seed " + seed).isEqualTo(test.announced);
      }
      test.assertUnchangedForGood();
    }
  }

  @Test
  void anAdvertisementWaitsForItsRefusedPool() {
    pool("lan", TYPO);
    advertise("ad", "lan", "a");
    assertUnchangedForGood();
  }

  @Test
  void anIpWaitsForTheAdvertisementOfItsNewPool() {
    cluster.pools.remove("main");
    pool("lan", MAIN);
    assertUnchangedForGood();
    advertise("ad", "lan", "a");
    assertThat(running.review().inUse().entries()).isEmpty();
  }

  private String report() {
    return running.review().inUse().entries().stream()
        .map(it -> it.text() + ". " + it.remedy())
        .collect(Collectors.joining("\n"));
  }

  private void withdraw(String protocols) {
    String annotations = "'annotations':{'starling.dev/withdraw':'%s'}".formatted(protocols);
    cluster.pool("main", annotations, "198.51.100.0/24");
  }

  @ParameterizedTest
  @CsvSource({
    "typo, L2Advertisement and no BGPAdvertisement, 'layer2,bgp'",
    "pruned, L2Advertisement and no BGPAdvertisement, 'layer2,bgp'",
    "layer2, L2Advertisement, layer2",
    "bgp, BGPAdvertisement, bgp"
  })
  void anIpKeepsItsLastAdvertisementUntilThatReturns(String edit, String kinds, String words) {
    switch (edit) {
      case "typo" -> advertise("ad", "mian", "a");
      case "pruned" -> unadvertise();
      case "layer2" -> cluster.layer2.remove("ad");
      default -> cluster.delete(ADVERTISEMENT, "ad");
    }
    assertThat(new Speaker().announces()).as("down during the edit").isEqualTo(announced);
    assertUnchangedForGood();
    assertThat(report())
        .contains("app/web keeps announcing [" + IP + "]", "main has no " + kinds + " for it")
        .endsWith("-n lb annotate --overwrite ipaddresspool main starling.dev/withdraw=" + words);

    advertise("ad", "main", "a");
    assertThat(report()).isEmpty();
  }

  @Test
  void aPoolThatLosesTheSelectedLabelKeepsItsIpsAnnounced() {
    String spec = "'ipAddressPoolSelectors':[{'matchLabels':{'zone':'public'}}]";
    cluster.pool("main", "'labels':{'zone':'public'}", "198.51.100.0/24");
    layer2("ad", spec);
    cluster.put(ADVERTISEMENT, "ad", spec);
    announced = running.announces();
    pool("main", MAIN);
    assertUnchangedForGood();
  }

  private void advertiseFor(String name, String app) {
    String spec = "'serviceSelectors':[{'matchLabels':{'app':'%s'}}]".formatted(app);
    layer2(name, spec);
    cluster.put(ADVERTISEMENT, name, spec);
  }

  @Test
  void anAdvertisementForOtherServicesIsNoSuccessor() {
    advertiseFor("mail", "mail");
    running.review();
    unadvertise();
    assertUnchangedForGood();
  }

  @Test
  void aLostAdvertisementAnnouncesNoNewService() {
    unadvertise();
    running.review();
    web("two", IP);
    assertAnnounced(running, false);
    assertAnnounced(new Speaker(), false);
  }

  @Test
  void aServiceOfAnotherClassIsNotKept() {
    cluster.service("web", "'uid':'one'", "'loadBalancerClass':'other'", IP);
    unadvertise();
    assertThat(report()).isEmpty();
  }

  @Test
  void aServiceSelectorStillExcludesAndTheLaterDeletionDoesNotUndoThat() {
    advertiseFor("ad", "mail");
    assertAnnounced(running, false);
    unadvertise();
    assertAnnounced(running, false);
    assertAnnounced(new Speaker(), false);
  }

  @ParameterizedTest
  @ValueSource(strings = {"main", "mian"})
  void aNodeSelectorStillExcludesEveryNode(String pool) {
    advertise("ad", pool, "none");
    assertThat(running.plan().planned().plan().services()).isEmpty();
    assertThat(running.plan().bgp().services().getFirst().ineligible())
        .isEqualTo("nodeNotSelected");
  }

  @Test
  void aWithdrawnProtocolEndsAndThePoolsDeletionDoesNotUndoThat() {
    pool("other", ELSEWHERE);
    layer2("other", "'ipAddressPools':['other']");
    unadvertise();
    withdraw("true");
    assertAnnounced(running, true);
    withdraw("layer2");
    assertThat(running.plan().planned().plan().services()).isEmpty();
    assertThat(running.plan().bgp().services()).hasSize(1);
    withdraw("layer2, bgp");
    assertAnnounced(running, false);
    assertThat(report()).isEmpty();
    pool("main", MAIN);
    assertAnnounced(running, false);
    cluster.pools.remove("main");
    assertAnnounced(running, false);
    assertAnnounced(new Speaker(), false);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true                      | `true` is not one of layer2, bgp
          L2                        | `L2` is not one of layer2, bgp
          layer2.                   | `layer2.` is not one of layer2, bgp
          BGP, L2,                  | `L2` is not one of layer2, bgp
          a,b,a,c,d                 | `a`, `b`, `c` and 1 more are not among layer2, bgp
          a\\nbcdefghijklmnopqrstuv | `a?bcdefghijklmnopqrs...` is not one of layer2, bgp
          """)
  void anUnknownWordOfTheAnnotationIsNamed(String value, String fault) {
    cluster.layer2.remove("ad");
    assertThat(report()).doesNotContain("annotation");
    withdraw(value);
    assertUnchangedForGood();
    var problem = running.review().inUse().entries().getFirst().problem(" Act now.");
    assertThat(problem.message())
        .endsWith("In the pool's annotation starling.dev/withdraw, " + fault + ". Act now.");
    assertThat(problem.remedy()).endsWith("starling.dev/withdraw=layer2");
  }

  @Test
  void aWithdrawnServiceIsReportedWithTheAnnotationInAnyCase() {
    unadvertise();
    withdraw("BGP, Layer2");
    assertAnnounced(running, false);
    assertThat(running.plan().planned().unplanned())
        .contains(
            new Unplanned(
                "app/web",
                "noMatchingAdvertisement",
                "pool main has the annotation starling.dev/withdraw=layer2,bgp"));

    advertise("ad", "main", "none");
    assertThat(running.plan().planned().unplanned().toString())
        .contains("noMatchingAdvertisement")
        .doesNotContain("withdraw");
  }

  @Test
  void anIpKeepsItsAggregateWhileAPoolHasIt() {
    cluster.put(ADVERTISEMENT, "ad", "'aggregationLength':24");
    announced = running.announces();
    cluster.layer2.remove("ad");
    assertUnchangedForGood();
    unadvertise();
    assertUnchangedForGood();
  }

  @Test
  void anIpWithoutAPoolYieldsOnAllSpeakersUntilAPoolHasItAgain() {
    var peer = new Speaker();
    peer.review();
    cluster.pools.remove("main");
    assertThat(running.review().inUse().withoutPool()).containsExactly(ServiceIp.of(IP));

    running.hearsAnotherMachine(IP);
    passADay();
    List.of(running, peer, new Speaker()).forEach(it -> assertAnnounced(it, false));
    assertThat(peer.plan().planned().unplanned())
        .contains(new Unplanned("app/web", "ipYielded", OTHER_MAC));
    assertThat(report())
        .contains("stopped announcing [" + IP + "]", OTHER_MAC, "leave that machine running")
        .endsWith("kubectl starling release main");

    pool("main", MAIN);
    assertThat(running.announces()).isEqualTo(announced);
    assertThat(peer.announces()).isEqualTo(announced);
    cluster.pools.remove("main");
    assertUnchangedForGood();
  }

  @Test
  void anIpThatAPoolHasNeverYields() {
    running.hearsAnotherMachine(IP);
    unadvertise();
    assertThat(running.review().inUse().withoutPool()).isEmpty();
    running.hearsAnotherMachine(IP);
    cluster.pools.remove("main");
    assertUnchangedForGood();
  }

  @Test
  void onlyTheFamilyThatHasLeftThePoolYields() {
    String six = "2001:db8:1::1";
    pool("main", "'addresses':['198.51.100.0/24','2001:db8:1::/64']");
    cluster.service("web", "'uid':'one'", "", IP, six);
    running.review();
    pool("main", MAIN);
    running.review();
    running.hearsAnotherMachine(IP);
    running.hearsAnotherMachine(six);
    BgpPlanner.Result result = new Speaker().plan();
    assertThat(result.planned().plan().services().getFirst().ips())
        .containsExactly(ServiceIp.of(IP));
    assertThat(result.bgp().services().getFirst().ips()).containsExactly(ServiceIp.of(IP));
  }

  @Test
  void aChangedNodeSelectorAppliesToAKeptIp() {
    pool("other", ELSEWHERE);
    cluster.pools.remove("main");
    running.review();
    advertise("ad", "other", "b");
    BgpPlanner.Result result = running.plan();
    var eligibility = result.planned().plan().services().getFirst().eligibility();
    assertThat(eligibility.of("n1")).isNull();
    assertThat(eligibility.of("n3")).isNotNull();
    assertThat(result.bgp().services().getFirst().ineligible()).isEqualTo("nodeNotSelected");
  }

  @Test
  void aKeptIpHasAHostRouteUntilItsServiceHasAnother() {
    cluster.put(ADVERTISEMENT, "ad", "'aggregationLength':24");
    running.review();
    pool("main", ELSEWHERE);
    assertThat(routes(running).getFirst().lengthV4()).isEqualTo(32);
    web("one", "203.0.113.1");
    assertThat(routes(running).getFirst().lengthV4()).isEqualTo(24);
    web("one", IP);
    assertAnnounced(running, false);
  }

  private static List<Advertisement> routes(Speaker speaker) {
    return speaker.plan().bgp().services().getFirst().advertisements();
  }

  @ParameterizedTest
  @CsvSource({"one, 198.51.100.2", "two, 198.51.100.1"})
  void aStatusAloneProvesNothing(String uid, String ip) {
    pool("main", ELSEWHERE);
    running.review();
    web(uid, ip);
    assertAnnounced(running, false);
    assertAnnounced(new Speaker(), false);
  }

  @Test
  void aChangedTypeEndsTheRecord() {
    cluster.pools.remove("main");
    assertThat(running.review().accepted().kept()).containsOnlyKeys("one");
    cluster.services.replaceAll(
        (name, it) ->
            new KubeService(
                name,
                it.uid(),
                "",
                "ClusterIP",
                null,
                null,
                it.labels(),
                it.annotations(),
                it.ingress(),
                ServiceTraffic.NONE,
                0,
                ServicePods.USUAL));
    assertThat(running.review().accepted().kept()).isEmpty();
  }

  private void useSettings(AdvertisedPool pool) {
    cluster = new BgpCluster();
    cluster.pools.clear();
    cluster.put(PEER, "tor", BgpCluster.TOR);
    web("one", IP);
    own = List.of(pool);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ELSEWHERE, MAIN})
  void aPoolOfTheSettingsKeepsItsIpAndItsInterfaces(String firstObject) {
    useSettings(ownPool("default", "198.51.100.0/24", "eth1"));
    passADay();
    announced = running.announces();
    assertThat(announced.toString()).contains(IP, "eth1");
    if (firstObject.isEmpty()) {
      own = List.of();
    } else {
      pool("more", firstObject);
    }
    assertUnchangedForGood();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRoutedPoolOfTheSettingsKeepsItsRouteAndStaysOffLayer2(boolean staticRoutes) {
    var export =
        new Export(
            new TreeSet<>(List.of("tor")),
            new TreeSet<>(List.of(Community.parse("65000:7"))),
            200L);
    var routes =
        new ClusterSettings.Pool(
            false,
            staticRoutes ? null : new Advertisement(32, 128, export),
            false,
            List.of(new ClusterSettings.LabelTerm("rack", "b", true)));
    useSettings(
        new AdvertisedPool(
            ownPool("routed", "198.51.100.0/24").pool(),
            true,
            List.of(),
            List.of(PoolRouteRules.objectOf("routed", routes))));
    cluster.settings = new ClusterSettings(List.of(), Map.of("routed", routes), List.of());
    announced = running.announces();
    assertThat(running.plan().bgp().services()).hasSize(1);
    assertThat(running.plan().planned().plan().services()).isEmpty();
    own = List.of();
    cluster.settings = ClusterSettings.NONE;
    assertUnchangedForGood();
  }

  @Test
  void aSpeakerWithOlderSettingsAnnouncesAnIpOfTheNewRangeAndLeavesTheLeaseAlone() {
    useSettings(ownPool("default", "198.51.100.0/24"));
    List<AdvertisedPool> old = own;
    var late = new Speaker();
    late.review();
    own = List.of(old.getFirst(), ownPool("new", "203.0.113.0/24", "eth2"));
    running.review();
    String stored = lease;
    own = old;
    late.review();
    web("one", "203.0.113.1");
    assertThat(late.plan().planned().plan().toString()).contains("203.0.113.1", "eth2");
    assertThat(lease).isEqualTo(stored);
    nowNanos += Acceptance.SETTINGS_LAG.toNanos();
    late.review();
    assertThat(lease).isNotEqualTo(stored);
  }
}
