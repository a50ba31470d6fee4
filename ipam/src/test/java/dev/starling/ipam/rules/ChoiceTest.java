package dev.starling.ipam.rules;

import static dev.starling.ipam.Draft.ips;
import static dev.starling.ipam.Draft.service;
import static dev.starling.ipam.TestPools.avoidingBuggyIps;
import static dev.starling.ipam.TestPools.faulty;
import static dev.starling.ipam.TestPools.manual;
import static dev.starling.ipam.TestPools.pool;
import static dev.starling.ipam.TestPools.ranked;
import static dev.starling.ipam.TestPools.scoped;
import static dev.starling.ipam.model.AddressFamily.IPV4;
import static dev.starling.ipam.model.AddressFamily.IPV6;
import static dev.starling.ipam.model.Service.FamilyPolicy.PREFER_DUAL_STACK;
import static dev.starling.ipam.model.Service.FamilyPolicy.REQUIRE_DUAL_STACK;
import static dev.starling.ipam.model.Service.FamilyPolicy.SINGLE_STACK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.ipam.Draft;
import dev.starling.ipam.TestPools.Has;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.NodeNetwork;
import dev.starling.ipam.model.Pool;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The IPs that a Service without any gets. */
class ChoiceTest extends RulesCase {
  private final Draft web = service("web");

  @Test
  void aPoolOfANodesAddressSaysSoAndWorksWithAnotherAddress() {
    book.setNetwork(new NodeNetwork(Set.copyOf(ips("10.0.0.1", "10.0.9.1")), Set.of()));
    pools(pool("lan", "10.0.0.1"));
    assertThat(decide(web))
        .endsWith("that no machine has: 10.0.0.1 is the address of a node, a gateway or a subnet");
    pools(pool("lan", "10.0.0.1-10.0.0.2"));
    assertThat(decide(web)).isEqualTo("lan [10.0.0.2]");
    exists(service("a").holding("lan", "10.0.0.2"));
    assertThat(decide(web))
        .endsWith(
            "no free IPv4 address, and 10.0.0.1 is the address of a node, a gateway or a subnet");
  }

  @Test
  void rangesAreSearchedAsListedAndAFreedAddressIsReused() {
    pools(pool("lan", "10.0.0.9", "10.0.0.1-10.0.0.2"));
    assertThat(decide(web)).isEqualTo("lan [10.0.0.9]");
    exists(service("a").holding("lan", "10.0.0.9"));
    exists(service("b").holding("lan", "10.0.0.1"));
    assertThat(decide(web)).isEqualTo("lan [10.0.0.2]");
    book.remove(service("b").key());
    assertThat(decide(web)).isEqualTo("lan [10.0.0.1]");
  }

  @Test
  void scopedPoolsGoFirstByPriorityAndTiesByName() {
    Pool unranked = ranked(pool("b", "10.0.1.1"), 0);
    Pool late = ranked(pool("c", "10.0.2.1"), 20);
    pools(pool("a", "10.0.0.1"), unranked, late, ranked(pool("d", "10.0.3.1"), 10));
    assertThat(decide(web)).startsWith("d ");
    pools(pool("a", "10.0.0.1"), unranked, late);
    assertThat(decide(web)).startsWith("c ");
    pools(pool("a", "10.0.0.1"), unranked);
    assertThat(decide(web)).startsWith("b ");
    pools(pool("z", "10.0.1.1"), pool("a", "10.0.9.1"));
    assertThat(decide(web)).startsWith("a ");
  }

  @Test
  void aPoolWithoutAutoAssignServesOnlyRequests() {
    pools(manual(LAN));
    assertThat(decide(web)).isEqualTo("noAddress: No IP is assigned: pool lan has no autoAssign");
    assertThat(decide(service("a").fromPool("lan"))).isEqualTo("lan [10.0.0.1]");
    assertThat(decide(service("a").requesting("10.0.0.3"))).isEqualTo("lan [10.0.0.3]");
  }

  @Test
  void buggyAddressesAreNoPartOfAPoolThatAvoidsThem() {
    Pool pool = pool("lan", "10.0.0.255-10.0.2.0");
    pools(pool);
    assertThat(decide(web)).isEqualTo("lan [10.0.0.255]");
    pools(avoidingBuggyIps(pool));
    assertThat(decide(web)).isEqualTo("lan [10.0.1.1]");
    assertThat(decide(web.requesting("10.0.1.0"))).endsWith("excludes 10.0.1.0 from pool lan");
    assertThat(pool.size(IPV4)).isEqualTo(258);
    assertThat(avoidingBuggyIps(pool).size(IPV4)).isEqualTo(254);
  }

  @Test
  void aHugeRangeIsCountedAsMetalLbDoesAndSearchedAtOnce() {
    Pool huge = pool("huge", "fd00::-fd00::3fff:ffff:ffff:ffff");
    pools(huge);
    assertThat(huge.size(IPV6)).isEqualTo(Long.MAX_VALUE);
    assertThat(pool("a", "fd00::-fd00::1fff:ffff:ffff:ffff").size(IPV6)).isEqualTo(1L << 61);
    assertThat(decide(web.stack(SINGLE_STACK, IPV6))).isEqualTo("huge [fd00::]");
  }

  @Test
  void aScopeNeedsTheNamespaceAndTheLabels() {
    pools(
        scoped(LAN, new Pool.Scope(0, Set.of("a"), List.of(new Has("t")), List.of(new Has("s")))));
    assertThat(decide(web)).endsWith("excludes namespace default");
    assertThat(decide(service("a").fromPool("lan"))).startsWith("invalidRequest");
    assertThat(decide(service("a").requesting("10.0.0.1"))).startsWith("invalidRequest");
    namespaces.put("default", new TreeMap<>(Map.of("t", "")));
    assertThat(decide(web)).endsWith("do not match the Service's labels");
    web.labels.put("s", "");
    assertThat(decide(web)).isEqualTo("lan [10.0.0.1]");
    web.namespace = "a";
    assertThat(decide(web)).as("its namespace has not arrived").isEqualTo("wait");
    namespaces.put("a", new TreeMap<>());
    assertThat(decide(web)).isEqualTo("lan [10.0.0.1]");
  }

  @Test
  void addressesOfNodesAndOfOtherClassesAreNeverGivenOut() {
    book.setNetwork(new NodeNetwork(Set.copyOf(ips("10.0.0.1")), Set.of()));
    exists(
        service("a").sharing("k", 81).holding("", "10.0.0.2").with(s -> s.loadBalancerClass = "x"));
    assertThat(decide(web.sharing("k", 80))).isEqualTo("lan [10.0.0.3]");
    assertThat(decide(web.requesting("10.0.0.1")))
        .endsWith("the address of a node, a gateway or a subnet");
    assertThat(decide(web.requesting("10.0.0.2"))).endsWith("another allocator manages it");
    assertThat(decide(service("b").with(s -> s.loadBalancerClass = "x"))).isEqualTo("leave");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.0.02                 | "10.0.0.02", which is not an IP address
          10.0.0.1/32               | "10.0.0.1/32", which is not an IP address
          10.0.0.1,                 | "", which is not an IP address
          10.0.0.1,10.0.0.2         | has two IPv4 addresses
          10.0.0.1,fd00::1,10.0.0.2 | more than one IP of each family
          fd00::1                   | but its IP families are [IPv4]
          10.0.0.1, fd00::1         | but its IP families are [IPv4]
          10.9.9.9                  | no pool has the requested [10.9.9.9]
          """)
  void aBadRequestNamesItsFaultAndNeverFallsBack(String request, String fault) {
    assertThat(decide(web.requesting(request))).startsWith("invalidRequest").endsWith(fault);
  }

  @Test
  void requestsComeFromEitherPrefixOrTheSpec() {
    web.annotations.put(Annotations.OLD_PREFIX + Annotations.IPS, "10.0.0.3");
    assertThat(decide(web)).isEqualTo("lan [10.0.0.3]");
    web.loadBalancerIp = "10.0.0.2";
    assertThat(decide(web)).endsWith("are both set; remove one");
    assertThat(decide(web.requesting(""))).as("the first prefix wins").isEqualTo("lan [10.0.0.2]");
    assertThat(decide(web.fromPool("wan"))).endsWith("not in the requested pool \"wan\"");
    assertThat(decide(service("a").fromPool("wan"))).endsWith("or is refused; the pools are lan");
  }

  @Test
  void aServiceJoinsItsPartnerBeforeItTakesAFreeAddress() {
    pools(pool("a", "10.0.9.1"), LAN);
    exists(service("dns").sharing("k", 53).holding("lan", "10.0.0.3"));
    assertThat(decide(web.sharing("k", 80))).isEqualTo("lan [10.0.0.3]");
    assertThat(decide(web.sharing("k", 53))).isEqualTo("a [10.0.9.1]");
  }

  @Test
  void aConflictNamesTheOtherServiceAndTheRule() {
    pools(pool("lan", "10.0.0.3"));
    exists(service("dns").sharing("k", 53).holding("lan", "10.0.0.3"));
    assertThat(decide(web.sharing("k", 53)))
        .isEqualTo(
            "noAddress: No IP is assigned: Service default/dns has 10.0.0.3, and both use port"
                + " TCP/53; pool lan has no free IPv4 address");
    assertThat(decide(web.requesting("10.0.0.3").sharing("other", 80)))
        .startsWith("conflict: No IP is assigned: Service default/dns has 10.0.0.3")
        .endsWith("allow-shared-ip");
    web.localSelector = Map.of("app", "web");
    assertThat(decide(web.sharing("k", 80))).endsWith("Local with equal selectors");
  }

  @Test
  void bothFamiliesComeFromOnePool() {
    Pool six = pool("six", "fd01::1");
    Draft prefers = service("a").stack(PREFER_DUAL_STACK, IPV6, IPV4);
    web.stack(REQUIRE_DUAL_STACK, IPV6, IPV4);
    pools(LAN, six, DUAL);
    assertThat(decide(web)).isEqualTo("dual [10.0.2.1, fd00::1]");
    assertThat(decide(prefers)).isEqualTo("dual [10.0.2.1, fd00::1]");
    pools(LAN, six);
    assertThat(decide(web)).endsWith("pool lan has no IPv6 address; pool six has no IPv4 address");
    assertThat(decide(prefers)).isEqualTo("six [fd01::1]");
    pools(ranked(LAN, 1), DUAL);
    assertThat(decide(prefers)).as("a scoped pool goes first").isEqualTo("lan [10.0.0.1]");
  }

  @Test
  void faultyAndOverlappingPoolsGiveOutNothing() {
    pools(faulty(LAN));
    assertThat(decide(web)).endsWith("pool lan is faulty (a typo)");
    pools(LAN, manual(pool("fixed", "10.0.0.3-10.0.0.4")));
    assertThat(decide(web)).contains("10.0.0.1-10.0.0.3 overlaps 10.0.0.3-10.0.0.4 of pool fixed");
    pools(faulty(LAN), DUAL);
    assertThat(decide(web)).isEqualTo("dual [10.0.2.1]");
    pools();
    assertThat(decide(web)).contains("there is no pool");
  }
}
