package dev.starling.speaker.cli;

import static dev.starling.speaker.report.assignment.AllocatorSamples.finding;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.ipam.AllocatorStatus;
import dev.starling.ipam.Role;
import dev.starling.ipam.model.Finding;
import dev.starling.ipam.model.Finding.Cause;
import dev.starling.speaker.Configs;
import dev.starling.speaker.http.Findings;
import dev.starling.speaker.http.StatusJson;
import dev.starling.speaker.report.assignment.AllocatorSamples;
import dev.starling.speaker.report.assignment.AssignmentReport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AssignmentTablesTest {
  private String range = "192.0.2.100-192.0.2.120";

  private List<Subnet> subnets = List.of();

  @Test
  void theLeaderShowsItsPoolsAndThePendingServicesFirst() throws IOException {
    String json = json(AllocatorSamples.troubled());

    assertThat(json)
        .contains(
            """
            "assignment":{"role":"leader","waitingFor":"","leader":"n1","namespace":"lb",\
            "podSelector":"app=starling","assignments":24,"withdrawals":1,"failedRequests":2,\
            "pools":[{"name":"typo","assignedIPv4":0,"availableIPv4":0,"assignedIPv6":0,\
            "availableIPv6":0,"fault":"it has no addresses"},\
            """,
            """
            "pendingCount":1,"findingCount":2,"findings":[{"service":"shop/web",\
            "cause":"noAddress","pending":true,"message":"Pool lan has no free IPv4 address"},\
            """)
        .doesNotContain("warnings");
    assertThat(StatusCheck.check(json))
        .contains(
            """
            assign     leader, 1 Service pending
              so far   24 assigned, 1 withdrawn, 2 failed requests
            """,
            """
            POOL  IPV4 IN USE     IPV6 IN USE        FAULT
            typo                                     it has no addresses
            dual  3 of 10         2 of 2^62 or more
            lan   21 of 21, full

            SERVICE   IP       CAUSE      DETAIL
            shop/web  pending  noAddress  Pool lan has no free IPv4 address
            shop/db   held     kept       The Service keeps [192.0.2.9]
            """);
  }

  @Test
  void anotherSpeakerSaysHowToAskTheLeader() throws IOException {
    assertThat(StatusCheck.check(json(AllocatorSamples.idle(Role.STANDBY, ""))))
        .contains(
            """
            assign     standby; n1 leads, and has the pools and Services
              ask it   kubectl -n lb exec $(kubectl -n lb get pod -o name -l 'app=starling' \
            --field-selector spec.nodeName=n1) -- starling status
            """)
        .doesNotContain("POOL", "pending");
  }

  @Test
  void aLeaderThatWaitsDoesNotSayThatNothingIsPending() throws IOException {
    String json = json(AllocatorSamples.idle(Role.LEADER, "MetalLB's controller runs"));

    assertThat(StatusCheck.check(json))
        .contains("assign     leader, waiting: MetalLB's controller runs\n");
  }

  @Test
  void amongThousandsOfFindingsThePendingServiceIsShown() throws IOException {
    List<Finding> findings = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      findings.add(finding("s" + i, Cause.FOREIGN, true, "Left alone"));
    }
    findings.add(finding("web", Cause.CONFLICT, true, "Both use port TCP/80"));
    String json = json(AllocatorSamples.leader(findings));

    assertThat(json).hasSizeLessThan(30_000);
    assertThat(StatusCheck.check(json)).contains("shop/web", "and 4976 more");
  }

  @Test
  void aLikelyMistakeInThePoolsIsAWarning() throws IOException {
    range = "198.51.100.240/24";

    assertThat(StatusCheck.check(json(AllocatorSamples.idle(Role.NONE, ""))))
        .contains("warning    kubernetes.pools: 198.51.100.240/24 of pool \"lan\" means all of");
  }

  @Test
  void aPoolOutsideTheSubnetsOfTheNodeIsAWarning() throws IOException {
    range = "10.88.0.5-10.88.0.9";
    subnets = List.of(new Subnet(ServiceIp.of("192.0.2.0"), 24));

    assertThat(StatusCheck.check(json(AllocatorSamples.idle(Role.NONE, ""))))
        .contains("warning    kubernetes.pools: 10.88.0.5-10.88.0.9 of pool \"lan\" is not within");
  }

  @Test
  void aSpeakerThatDoesNotAssignShowsNothingOfIt() throws IOException {
    assertThat(json(null)).doesNotContain("assign");
    assertThat(StatusCheck.check(json(null))).doesNotContain("assign", "POOL");
  }

  private String json(@Nullable AllocatorStatus status) throws IOException {
    String file =
        """
        bind: 192.0.2.1
        keyFile: key
        kubernetes:
          {namespace: lb, podSelector: app=starling, assign: true, pools: {name: lan, addresses: %s}}
        """
            .formatted(range);
    var none = new Findings(List.of(), Map.of());
    var report = AssignmentReport.of(status, "n1", Configs.extended(file), () -> subnets);
    var out = new ByteArrayOutputStream();
    StatusJson.write(
        StatusTableTest.report(),
        new Findings(
            List.of(), Map.of(), none.addresses(), none.applications(), none.bgp(), report),
        out);
    return out.toString(UTF_8);
  }
}
