package dev.starling.kube.plan.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.plan.PingPlan;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PingPlanTest {
  private static final String IPV4 = "198.51.100.1";
  private static final String IPV6 = "2001:db8:1::1";

  private final BgpCluster cluster = new BgpCluster();

  @Test
  void anIpAnswersWhileItIsAdvertisedAndHasAPodOnAnyNode() {
    cluster.service("web", "", "'externalTrafficPolicy':'Local'", IPV4, IPV6);
    assertThat(plan()).isEqualTo(PingPlan.NONE);
    cluster.put(BgpKind.ADVERTISEMENT, "all", "");
    assertThat(sources(IPV4) + sources(IPV6)).isEqualTo("[0.0.0.0/0][::/0]");
    cluster.delete(BgpKind.ADVERTISEMENT, "all");
    cluster.onLayer2("");
    assertThat(sources(IPV4) + sources(IPV6)).isEqualTo("[0.0.0.0/0][::/0]");
    cluster.endpointsOn("web");
    assertThat(sources(IPV4) + sources(IPV6)).isEqualTo("[][]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.1.2.3/8, fd00::/8 | ''                      | [10.0.0.0/8][fd00::/8]
          10.0.0.0/8           | 0.0.0.0/0               | [10.0.0.0/8][]
          ''                   | 10.0.0.1/32 , fd00::/16 | [10.0.0.1/32][fd00::/16]
          ''                   | ' '                     | [0.0.0.0/0][::/0]
          set                  | ''                      | [][]
          10.0.0.0/33,/,a/1    | ''                      | [][]
          """)
  void theFieldOverridesTheAnnotationAndOtherTextAllowsNoSource(
      String field, String annotation, String allowed) {
    cluster.onLayer2("");
    String metadata =
        "'annotations':{'%s':'%s'}".formatted(ModelRules.SOURCE_RANGES_ANNOTATION, annotation);
    cluster.service("web", metadata, field.isEmpty() ? "" : ranges(field), IPV4, IPV6);
    assertThat(sources(IPV4) + sources(IPV6)).isEqualTo(allowed);
  }

  @Test
  void aSharedIpAnswersTheSourcesOfAllServicesWhoseRangesFit() {
    cluster.onLayer2("");
    String shared = "'annotations':{'metallb.io/allow-shared-ip':'key'}";
    cluster.service("a", shared, ranges("10.1.0.0/16"), IPV4);
    cluster.service("b", shared, ranges("10.2.0.0/16,".repeat(PingPlan.RANGES_MAX)), IPV4);
    cluster.service("c", shared, ranges("10.3.0.0/16"), IPV4);
    assertThat(sources(IPV4)).isEqualTo("[10.1.0.0/16, 10.3.0.0/16]");
    assertThat(plan().beyondLimit()).containsExactly(new ObjectName("app", "b"));
  }

  private static String ranges(String list) {
    return "'loadBalancerSourceRanges':['" + list.replace(",", "','") + "']";
  }

  private String sources(String ip) {
    return String.valueOf(plan().sources().get(ServiceIp.of(ip)));
  }

  private PingPlan plan() {
    BgpPlanner.Result result = cluster.plan();
    return PingPlan.of(
        cluster.snapshot(), result.admitted(), result.planned().plan(), result.bgp());
  }
}
