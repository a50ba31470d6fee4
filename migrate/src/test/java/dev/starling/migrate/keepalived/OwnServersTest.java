package dev.starling.migrate.keepalived;

import static dev.starling.migrate.keepalived.ConversionTest.instance;
import static dev.starling.migrate.keepalived.ConversionTest.options;
import static dev.starling.migrate.keepalived.ConversionTest.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.migrate.keepalived.KeepalivedImport.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A virtual server that is only the host's own health check. N is the number of the host. */
class OwnServersTest {
  private static final String STOP = "notify_down \"pkill keepalived\"";
  private static final String SOURCE = "unicast_src_ip 192.0.2.<N>";
  private static final String FILE =
      instance("priority 10<N>; " + SOURCE)
          + "virtual_server 192.0.2.9 3306 {; lb_kind DR; protocol TCP; persistence_timeout 50; "
          + "real_server 192.0.2.<N> 3306 {; weight 3; "
          + STOP
          + "; TCP_CHECK {}; }; }; ";

  private static Result pair(String file) {
    return pair(file, file);
  }

  private static Result pair(String a, String b) {
    return ImportCheck.hosts(
        a.replace("<N>", "1").replace("; ", "\n"), b.replace("<N>", "2").replace("; ", "\n"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          weight 3            | weight 1     | onFailure: exclude | its script stops keepalived
          lb_kind DR          | lb_kind NAT  | failback: never    | must listen on the service IP
          lb_kind DR          | ha_suspend   | when: owner        | it became a check
          pkill keepalived    | /opt/down.sh | failback: never    | its script was not read
          pkill keepalived    | logger down  | onFailure: demote  | notify_down: checks move
          unicast_src_ip      | #            | address: 192.0.2.2 | peers has its address
          192.0.2.<N> 3306    | 127.0.0.1    | onFailure: exclude | the host's address in peers
          server 192.0.2.9    | server 192.0.2.99 | onFailure: exclude | it became a check
          priority 10<N>      | notify_stop /demote | onStateChange | gave the state STOP
          """)
  void theServerBecomesACheck(String from, String to, String setting, String note) {
    Result result = pair(FILE.replace(from, to));

    assertThat(options(result).checks()).hasSize(1);
    assertThat(result.settings()).contains("tcp: \"bind:3306\"", setting).doesNotContain("balance");
    assertThat(report(result)).contains(note).doesNotContain("unknown in", "balance");
    assertThat(result.remainders()).isEmpty();
  }

  @Test
  void onlyAStopOfKeepalivedConcernsTheOtherInstances() {
    String file = FILE + "vrrp_instance j { virtual_ipaddress { 192.0.2.8 } }";

    assertThat(ImportCheck.filled(pair(file)).services().getLast().checks()).hasSize(1);
    assertThat(ImportCheck.filled(pair(file.replace(STOP, ""))).services().getLast().checks())
        .isEmpty();
  }

  @Test
  void aHostThatHadNoCheckIsNotExcluded() {
    Result result = pair(FILE, instance(SOURCE));

    assertThat(result.settings()).contains("bind:3306", "onFailure: demote");
    assertThat(report(result)).contains("the hosts' files differ in its checks");
  }

  @Test
  void aServerThatDoesMoreOrMayBeElsewhereStaysInKeepalived() {
    String multicast = FILE.replace(SOURCE, "");

    assertThat(
            List.of(
                FILE.replace("<N> 3306", "<N> 3307"),
                FILE.replace("protocol TCP", "sorry_server 192.0.2.7 3306"),
                FILE.replace("<N> 3306", "2<N> 3306"),
                multicast.replace("<N> 3306", "21 3306"),
                multicast.replace(STOP, "")))
        .map(OwnServersTest::pair)
        .allSatisfy(
            result -> {
              assertThat(result.remainders()).containsOnlyKeys("a", "b");
              assertThat(result.settings()).doesNotContain("3306", "balance");
            });
  }
}
