package dev.starling.migrate.keepalived;

import static dev.starling.migrate.keepalived.ConversionTest.instance;
import static dev.starling.migrate.keepalived.ConversionTest.options;
import static dev.starling.migrate.keepalived.ConversionTest.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.migrate.keepalived.KeepalivedImport.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What stays in keepalived. */
class RemainderTest {
  private static final String SERVER =
      "virtual_server 192.0.2.9 80 {; lb_kind DR; real_server 192.0.2.21 80 { TCP_CHECK {} } }; ";

  private static Result convert(String lines) {
    return ImportCheck.hosts(instance("virtual_router_id 7") + lines.replace("; ", "\n"));
  }

  @Test
  void theFileHasWhatIpvsNeedsAndNoVrrpOrSecret() {
    Result result =
        convert(
            "global_defs { vrrp_strict; lvs_flush }; SSL { password hush }; "
                + "track_file used { file /u }; track_file other { file /o }; "
                + SERVER.replace("{}", "{}; FILE_CHECK { track_file used }; vrrp_instance x {}"));

    assertThat(result.remainders().get("a"))
        .endsWith(
            """
            global_defs {
              lvs_flush
            }
            track_file used {
              file /u
            }
            SSL {
              password <FILL-IN-password>
            }
            virtual_server 192.0.2.9 80 {
              lb_kind DR
              real_server 192.0.2.21 80 {
                TCP_CHECK {
                }
                FILE_CHECK {
                  track_file used
                }
              }
            }
            """);
    assertThat(report(result))
        .contains("password: it is secret", "vrrp_instance: unknown")
        .doesNotContain("hush", "lvs_flush");
  }

  @ParameterizedTest
  @CsvSource({
    "e i, e id 7",
    "e i 3, e id 3",
    "e inst i ttl 2, e ttl 2 id 7",
    "e id 3 inst i, e id 3",
    "e, e"
  })
  void theSyncDaemonLosesItsInstanceAndKeepsItsId(String given, String kept) {
    assertThat(
            convert(SERVER + "global_defs { lvs_sync_daemon " + given + " }").remainders().get("a"))
        .contains("lvs_sync_daemon " + kept + "\n");
  }

  @Test
  void obsoleteLinesKeepTheirEffect() {
    String server = SERVER.replace("{}", "{ nb_get_retry 4 }; HTTP_GET { nb_get_retry 5 }");

    assertThat(convert(server.replace("DR", "DR; nat_mask 255.0.0.0")).remainders().get("a"))
        .contains(" retry 5")
        .doesNotContain("retry 4", "nat_mask");
  }

  @Test
  void allServicesFollowKeepalived() {
    Result result =
        convert(
            SERVER
                + "global_defs { process_name lvs }; vrrp_instance j { virtual_ipaddress"
                + " { 10.0.0.1 } }");

    assertThat(ImportCheck.filled(result).services())
        .hasSize(2)
        .allMatch(service -> service.checks().size() == 1);
    assertThat(result.settings())
        .contains("[pgrep, -x, lvs]", "address: owner", "serviceProbes: false");
  }

  @Test
  void aServerForAnotherIpChangesNoSetting() {
    Result result = convert(SERVER.replace("192.0.2.9", "192.0.2.99"));

    assertThat(result.remainders()).containsKey("a");
    assertThat(result.settings()).isEqualTo(convert("").settings());
  }

  @Test
  void aHostWithoutVirtualServersNeedsNoKeepalived() {
    Result result =
        ImportCheck.hosts(
            instance("") + SERVER.replace("; ", "\n"), instance("unicast_src_ip 192.0.2.21"));

    assertThat(result.remainders()).containsOnlyKeys("a");
    assertThat(options(result).checks()).isEmpty();
    assertThat(report(result)).contains("only some hosts keep", "leave the IP on its lo");
  }
}
