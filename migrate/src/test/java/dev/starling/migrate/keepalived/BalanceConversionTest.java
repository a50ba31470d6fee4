package dev.starling.migrate.keepalived;

import static dev.starling.migrate.keepalived.ConversionTest.instance;
import static dev.starling.migrate.keepalived.ConversionTest.options;
import static dev.starling.migrate.keepalived.ConversionTest.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.migrate.keepalived.KeepalivedImport.Result;
import dev.starling.settings.config.balance.BalanceSettings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code virtual_server} becomes. The hosts a and b have 192.0.2.1 and 192.0.2.2. */
class BalanceConversionTest {
  private static final String PLAIN = server(80, "", "", "");

  /** Semicolons separate lines. */
  private static String server(int port, String own, String first, String second) {
    return """
        virtual_server 192.0.2.9 PORT {
        lb_kind DR
        %s
        real_server 192.0.2.1 PORT {
        %s
        }
        real_server 192.0.2.2 PORT {
        %s
        }
        }
        """
        .formatted(own, first, second)
        .replace("PORT", String.valueOf(port))
        .replace("; ", "\n");
  }

  private static String host(int number, String own) {
    return instance("unicast_src_ip 192.0.2." + number + "; " + own);
  }

  private static Result both(String servers) {
    return ImportCheck.hosts(host(1, "") + servers, host(2, "") + servers);
  }

  private static Balance.Group group(Result result) {
    return Objects.requireNonNull(BalanceSettings.of(options(result)), report(result)).group();
  }

  private static void assertRefused(Result result, String cause) {
    assertThat(BalanceSettings.of(options(result))).isNull();
    assertThat(result.remainders()).containsKey("a");
    assertThat(report(result))
        .containsSubsequence("Stays in keepalived:", cause)
        .doesNotContain("it became balance", "unknown in this place");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          lb_algo wrr                     | weight 30   | weight 10   | false | 3 | 1
          ''                              | weight 2    | ''          | false | 2 | 1
          lb_algo rr                      | weight 30   | weight 10   | false | 1 | 1
          lvs_sched lc                    | weight 30   | weight 0    | false | 1 | 0
          lb_algo wlc                     | weight 4000 | weight 6000 | false | 2 | 3
          lb_algo sh; sh-fallback         | ''          | ''          | true  | 1 | 1
          lvs_sched mh                    | weight 5    | ''          | true  | 5 | 1
          lvs_sched mh; mh-port           | ''          | ''          | false | 1 | 1
          lb_algo rr; persistence_timeout | ''          | ''          | true  | 1 | 1
          persistence_timeout 50          | ''          | ''          | true  | 1 | 1
          persistence_timeout 0           | ''          | ''          | false | 1 | 1
          """)
  void theSchedulerGivesHashAndWeights(
      String own, String first, String second, boolean byClient, int a, int b) {
    Result result = both(server(80, own, first, second));
    assertThat(result.remainders()).isEmpty();
    Balance.Group group = group(result);

    assertThat(group.byClient()).isEqualTo(byClient);
    assertThat(List.of(group.weightOf("a"), group.weightOf("b"))).containsExactly(a, b);
    assertThat(group.ports()).containsExactly(new Balance.Port(false, 80));
    assertThat(report(result)).contains("it became balance").doesNotContain("Not carried over");
  }

  @Test
  void theServersOfAnIpShareOneSettingAndEqualChecks() {
    String check = "TCP_CHECK { connect_port 80 }";
    Result result =
        both(
            server(80, "", check, check)
                + server(53, "protocol UDP; persistence_timeout 9", check, check));

    assertThat(group(result).ports()).map(Balance.Port::text).containsExactly("udp/53", "tcp/80");
    assertThat(group(result).byClient()).isTrue();
    assertThat(options(result).checks()).hasSize(1);
    assertThat(report(result)).contains("another port of the service needs that");
  }

  @Test
  void portZeroMeansAllPorts() {
    Result result = both(server(0, "persistence_timeout 9", "", ""));
    assertThat(group(result).ports()).isEmpty();
    assertThat(report(result)).contains("all ports of both TCP and UDP");
  }

  @Test
  void aHostThatIsNoRealServerHasNoWeight() {
    Result result =
        ImportCheck.hosts(host(1, "") + PLAIN, host(2, "") + PLAIN, host(3, "") + PLAIN);
    assertThat(group(result).weights()).isEqualTo(Map.of("a", 1, "b", 1, "c", 0));
    assertThat(report(result)).contains("gets flows if no other host can serve");
  }

  @Test
  void oneFileWithoutANameIsEnough() {
    String file =
        host(1, "state MASTER; unicast_peer { 192.0.2.2 }")
            + server(80, "", "weight 3", "").replace("192.0.2.1", "127.0.0.1");
    assertThat(group(ImportCheck.files(MemoryFiles.of("f", file), "f")).weights())
        .isEqualTo(Map.of("filled1", 3, "filled2", 1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          TCP_CHECK {}                                    | tcp: "bind:80"; interval: 1s
          TCP_CHECK {}                                    | timeout: 5s; rise: 1; fall: 2
          TCP_CHECK { connect_ip OWN; connect_port 81 }   | tcp: "bind:81"
          TCP_CHECK { nb_get_retry 9 }                    | rise: 1; fall: 2
          TCP_CHECK { retry 0; connect_timeout 3 }        | interval: 6s; timeout: 3s
          retry 2; TCP_CHECK { delay_before_retry 12 }    | interval: 6s; timeout: 5s; rise: 1; fall: 5
          HTTP_GET { url { path /up }; nb_get_retry 3 }   | "http://bind:80/up"; status: ["200-299"]
          HTTP_GET { url { path /up }; nb_get_retry 3 }   | interval: 3s; timeout: 5s; rise: 1; fall: 4
          HTTP_GET { url { path /a }; url { path /b } }   | http://bind:80/b
          SSL_GET { url { path /; status_code 200 401 } } | "https://bind:80/"; status: ["200", "401"]
          virtualhost w.test; SSL_GET { url { path / } }  | host: w.test
          DNS_CHECK { name a.test }                       | dns: a.test; type: SOA; server: "bind:80"
          MISC_CHECK { misc_path "/c OWN:80 192.0.2.11" } | exec: [/c, "127.0.0.1:80", 192.0.2.11]
          MISC_CHECK { misc_path /c; user nobody }        | exec: [/c]; user: nobody; interval: 6s
          MISC_CHECK { misc_path /c; misc_timeout 2 }     | timeout: 2s; rise: 1; fall: 1
          SMTP_CHECK { helo_name x }                      | exec: ["<FILL-IN-command>"]
          """)
  void eachHostChecksItself(String checker, String keys) {
    Result result =
        both(
            server(
                80,
                "delay_loop 6",
                checker.replace("OWN", "192.0.2.1"),
                checker.replace("OWN", "192.0.2.2")));

    assertThat(BalanceSettings.of(options(result))).as(report(result)).isNotNull();
    assertThat(String.valueOf(result.settings()).replaceAll("\n +", "; ")).contains(keys);
    assertThat(report(result)).doesNotContain("unknown in this place");
  }

  @Test
  void whatAConvertedServerLosesIsReported() {
    String real = "notify_down /x; HTTP_GET { url { path /; digest 00 } }; typo 1";
    Result result = both(server(80, "", real, real));

    assertThat(options(result).checks()).hasSize(1);
    assertThat(report(result))
        .contains("digest: an http check tests only", "notify_down: checks move", "typo: unknown");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          lb_kind NAT                       | ''                      | "NAT" is not DR
          ''                                | lvs_method TUN type gre | "TUN" is not DR
          sorry_server 192.0.2.7 80         | ''                      | no server of last resort
          protocol SCTP                     | ''                      | only TCP and UDP
          protocol UDP; ops                 | ''                      | not single datagrams
          lb_algo fo                        | ''                      | no scheduler like "fo"
          quorum 2                          | ''                      | as long as one host can
          persistence_granularity 255.0.0.0 | ''                      | not its subnet
          real_server 192.0.2.21 80         | ''                      | not a known address
          real_server 192.0.2.1 8080        | ''                      | its port differs
          real_server 192.0.2.1 http        | ''                      | not followed by one port
          real_server 192.0.2.1 80          | ''                      | a real server twice
          ''                                | uthreshold 100          | does not limit
          ''                                | weight 1001             | a weight exceeds 1000
          ''                                | weight many             | is not a whole number
          ''                                | TCP_CHECK {}            | its checks differ
          '' | TCP_CHECK { connect_ip 192.0.2.7 }        | it is not the real server
          '' | TCP_CHECK { connect_port 0 }              | has no valid port
          '' | MISC_CHECK { misc_path /c; misc_dynamic } | no weight from an exit code
          """)
  void aServerThatWouldBehaveDifferentlyIsReported(String own, String first, String cause) {
    Result result = both(server(80, own, first, ""));
    assertRefused(result, cause);
    assertThat(options(result).checks())
        .extracting(check -> check.name())
        .containsExactly("keepalived (IPVS)");
  }

  @Test
  void serversThatOneSettingCannotCoverAreReported() {
    String many =
        IntStream.rangeClosed(1, 65)
            .mapToObj(port -> server(port, "", "", ""))
            .collect(Collectors.joining());
    String second = "virtual_ipaddress { 192.0.2.8 }";

    assertRefused(both(PLAIN.replace("lb_kind DR", "")), "without lb_kind it uses NAT");
    assertRefused(both(PLAIN.replace("192.0.2.9 80", "fwmark 1")), "not by a fwmark");
    assertRefused(both(PLAIN.replace("192.0.2.9", "192.0.2.8")), "names no virtual address");
    assertRefused(both(server(80, "", "weight 0", "weight 0")), "no real server with a weight");
    assertRefused(both(PLAIN + server(81, "", "weight 2", "")), "one set of weights");
    assertRefused(both(PLAIN + server(81, "ops", "", "")), "gets no balance, because of a:");
    assertRefused(both(many), "65 elements");
    assertRefused(both(many.replace(" {\n\n}", " { TCP_CHECK {} }")), "16 checks");
    assertRefused(ImportCheck.hosts(host(1, "") + PLAIN, host(2, "")), "the hosts' files differ");
    assertRefused(ImportCheck.hosts(instance("") + PLAIN), "its unicast_src_ip and import again");
    assertRefused(
        ImportCheck.hosts(host(1, second) + PLAIN, host(2, second) + PLAIN), "covers all IPs");
  }

  @Test
  void aServiceThatNeedsTheCardIsReported() {
    String routes = "virtual_routes { 10.0.0.0/8 dev eth1 }";
    assertRefused(
        ImportCheck.hosts(host(1, routes) + PLAIN, host(2, routes) + PLAIN),
        "address: link, which rules balance out");
  }

  @Test
  void anApplicationThatOnlyTheMasterRunsIsReported() {
    String script = "vrrp_script s {\nscript \"pidof app\"\n}\n";
    String own =
        "track_script { s }; notify_master \"systemctl start app\";"
            + " notify_backup \"systemctl stop app\"";
    assertRefused(
        ImportCheck.hosts(script + host(1, own) + PLAIN, script + host(2, own) + PLAIN),
        "when: owner, which rules balance out");
  }
}
