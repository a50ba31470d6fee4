package dev.starling.migrate.keepalived;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.migrate.keepalived.KeepalivedImport.Result;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Fault;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.Surroundings;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What keepalived's directives become. Each import also passes {@link ImportCheck}. */
class ConversionTest {
  private static final String SCRIPT = "vrrp_script s {\nscript /bin/s\n}\n";

  /** An instance whose further lines, separated by semicolons, start at line 2. */
  static String instance(String lines) {
    return "vrrp_instance i {\n"
        + lines.replace("; ", "\n")
        + "\nvirtual_ipaddress { 192.0.2.9 }\n}\n";
  }

  static ServiceSettings options(Result result) {
    return ImportCheck.filled(result).services().stream()
        .filter(it -> it.name().equals("i"))
        .findFirst()
        .orElseThrow();
  }

  static String report(Result result) {
    return String.join("\n", result.report());
  }

  @Test
  void aNoteAboutManyPlacesNamesTheFirstAndCountsTheRest() {
    String file =
        IntStream.rangeClosed(1, 20)
            .mapToObj(
                "vrrp_instance i%1$d {\nvirtual_router_id %1$d\nvirtual_ipaddress { 192.0.2.%1$d }\n}\n"
                    ::formatted)
            .collect(Collectors.joining());

    assertThat(ImportCheck.hosts(file, file).report())
        .filteredOn(line -> line.contains("virtual_router_id"))
        .singleElement()
        .asString()
        .startsWith("  a:2, a:6, ")
        .contains(" and 32 more: virtual_router_id");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          priority 90                     | priority 110      | [b, a] |                 |
          priority 101; nopreempt         | nopreempt         | [a, b] | failback: never |
          priority 101; preempt_delay 1.5 | priority 9        | [a, b] | failback: 1500ms |
          state BACKUP                    | state MASTER      | [b, a] | failback: never |
          priority 101; nopreempt; preempt | priority 9       | [a, b] |  |
          state MASTER; nopreempt         | priority 9        | [a, b] |  | a:3: nopreempt: keepalived ignores
          state MASTER; preempt_delay 5   | priority 9        | [a, b] |  | a:3: preempt_delay: keepalived ignores
          strict_mode; preempt_delay 5    | priority 9        | [a, b] |  | a:3: preempt_delay: keepalived ignores
          priority 101                    | nopreempt         | [a, b] |  | b:2: nopreempt: only the host of the lowest
          priority 300                    | priority 101      | [b, a] |  | a:2: priority: "300" is not a number
          priority 1; priority 200        | priority 101      | [a, b] |  | a:2: priority: a:3 overrides it
          """)
  void prioritiesAndPreemptionSetThePlacement(
      String a, String b, String prefer, @Nullable String failback, @Nullable String note) {
    Result result = ImportCheck.hosts(instance(a), instance(b));
    assertThat(result.settings()).contains("prefer: " + prefer);
    if (failback == null) {
      assertThat(result.settings()).doesNotContain("failback");
    } else {
      assertThat(result.settings()).contains(failback);
    }
    assertThat(report(result).replaceFirst("Carried over.*\n.*leave a silent host.*", ""))
        .matches(note == null ? "" : "(?s).*" + Pattern.quote(note) + ".*");
  }

  @ParameterizedTest
  @CsvSource({
    "110 100, s, exclude,",
    "110 100, s weight -11, demote,",
    "110 100, s weight 11, demote,",
    "110 100, s weight -10, , too small",
    "110 100, s weight 2, , too small",
    "100 100, s weight 2, demote,",
    "5 1, s weight -50, , too small",
    "254 250, s weight 10, , too small",
    "255 100, s weight -200, demote, priority 255",
    "110 100 50, s weight -20, demote, below only some others"
  })
  void aWeightCountsOnlyIfItChangesTheOrder(
      String priorities, String entry, @Nullable String action, @Nullable String note) {
    Result result =
        ImportCheck.hosts(
            Stream.of(priorities.split(" "))
                .map(p -> instance("priority " + p + "; track_script { " + entry + " }") + SCRIPT)
                .toArray(String[]::new));
    boolean none = action == null || priorities.startsWith("255");
    assertThat(options(result).checks()).hasSize(none ? 0 : 1);
    assertThat(result.settings()).contains(none ? "#     exec: [/bin/s]" : "onFailure: " + action);
    if (note == null) {
      assertThat(report(result)).doesNotContain("weight");
    } else {
      assertThat(report(result)).contains(note);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '^',
      textBlock =
          """
          script /bin/s => exec: [/bin/s]; interval: 1s; timeout: 1s; rise: 1; fall: 1
          script /bin/s; interval 3; rise 2; fall 4 => interval: 3s; timeout: 3s; rise: 2; fall: 4
          script /bin/s; weight 0 reverse; rise 2 => "! /bin/s"]; interval: 1s; timeout: 1s; rise: 1; fall: 2
          script /bin/s; user app web => user: "app:web"
          script /bin/s; interval 0.001 => interval: 50ms
          script "/bin/s 'a b' c#d 7" => exec: [/bin/s, "a b", "c#d", "7"]
          script "curl http://h/?a=1&b=2" => exec: [curl, "http://h/?a=1&b=2"]
          script "docker inspect -f '{{.State}}' x" => exec: [docker, inspect, -f, "{{.State}}", x]
          script "ss -l | grep -q :80" => exec: [/bin/sh, -c, "ss -l | grep -q :80"]
          script "exit 0" => exec: [/bin/sh, -c, "exit 0"]
          script "[[ -f /a ]] && exit 1" => exec: [/bin/bash, -c, "[[ -f /a ]] && exit 1"]
          script "</dev/tcp/127.0.0.1/80" => tcp: "127.0.0.1:80"
          script "</dev/tcp/db.example/80" => exec: [/bin/bash, -c, "</dev/tcp/db.example/80"]
          script "killall -0 a.very-long-process-name" => exec: [pgrep, -x, 'a\\.very-long-pro']
          script ./relative => exec: ["<FILL-IN-command>"]
          script "/bin/s {{ port }}" => exec: ["<FILL-IN-command>"]
          """)
  void aScriptBecomesACheck(String script, String check) {
    String file = "vrrp_script s {\n" + script.replace("; ", "\n") + "\n}\n";
    assertThat(ImportCheck.hosts(file + instance("track_script { s }")).settings())
        .contains(check.replace("; ", "\n        "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      textBlock =
          """
          process nginx => [pgrep, -x, nginx]
          process /bin/n; full_command => [pgrep, -f, "^/bin/n( |$)"]
          process n -c x => [pgrep, -f, "^n -c x$"]
          process n -c; param_match initial => [pgrep, -f, "^n -c"]
          process n -c; param_match partial => [pgrep, -f, "^n -c( |$)"]
          process n; quorum 2; quorum_max 3 => n=$(pgrep -x n | wc -l); [ $n -ge 2 ] && [ $n -le 3 ]
          process n; terminate_delay 1.2 => fall: 4
          """)
  void aProcessBecomesACheck(String process, String check) {
    String file = "vrrp_track_process p {\n" + process.replace("; ", "\n") + "\n}\n";
    assertThat(ImportCheck.hosts(file + instance("track_process { p }")).settings())
        .contains(check);
  }

  @Test
  void onlyAnotherInterfaceNeedsACheck() {
    Result result = ImportCheck.hosts(instance("interface eth0; track_interface {; eth0; eth1; }"));
    assertThat(result.settings()).contains("net/eth1/operstate").doesNotContain("net/eth0");
    assertThat(report(result)).contains("a:4: eth0: Starling watches");
  }

  @Test
  void aCheckOfOneHostNeverExcludesTheOthers() {
    Result result =
        ImportCheck.hosts(instance("track_script { s }") + SCRIPT, instance("priority 9"));
    assertThat(result.settings()).contains("onFailure: demote");
    assertThat(report(result)).contains("a:2: s: only some hosts track it");
  }

  @Test
  void oneHostsCommandIsNotGivenToAnother() {
    Result result =
        ImportCheck.hosts(
            instance("notify_backup \"/bin/follow b\""),
            instance("notify_backup \"/bin/follow a\""));
    assertThat(result.settings()).contains("onStateChange: [\"<FILL-IN-command>\"]");
    assertThat(report(result)).contains("a:2, b:2: notify_backup: the scripts differ");
  }

  @Test
  void aSyncGroupIsOneServiceThatNeedsAllOfItsLinks() {
    String file =
        """
        vrrp_sync_group g {
          group { in out }
          notify /bin/n
        }
        vrrp_instance in {
          interface eth0
          track_script { s weight -50 }
          virtual_ipaddress { 192.0.2.9 }
        }
        vrrp_instance out {
          interface eth0
          virtual_ipaddress { 198.51.100.9/24 dev eth1 }
        }
        """;
    Result result = ImportCheck.hosts(file + SCRIPT, file + SCRIPT);
    assertThat(result.settings())
        .contains("name: g\n    ips:\n      - {ip: 192.0.2.9, interfaces: [eth0]}")
        .contains("{ip: \"198.51.100.9/24\", interfaces: [eth1]}\n    together: true")
        .contains("address: link", "net/eth0/operstate", "net/eth1/operstate")
        .contains("onStateChange: [/bin/sh, -c, \"/bin/n GROUP g $STARLING_STATE 0; r=$?;")
        .doesNotContain("[/bin/s]");
    assertThat(report(result)).contains("a:7, b:7: s: keepalived ignores a weighted check");
  }

  @Test
  void instancesAreMatchedByTheirIpsAndLimitedToTheirHosts() {
    String other = "vrrp_instance j {\nvirtual_ipaddress { 192.0.2.10 }\n}\n";
    Result result = ImportCheck.hosts(instance("") + other, instance("").replace(" i ", " k "));
    assertThat(ImportCheck.filled(result).services())
        .extracting(ServiceSettings::name)
        .containsExactly("i", "j");
    assertThat(result.settings()).containsOnlyOnce("nodes: [a]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          unicast_src_ip 10.0.0.1; unicast_peer { 10.0.0.2 }  |                           | 10.0.0.1 10.0.0.2
          unicast_peer {; 10.0.0.2; 10.0.0.3; }               |                           | ? 10.0.0.2 10.0.0.3
          unicast_peer { 10.0.0.2 }                           | unicast_peer { 10.0.0.1 } | 10.0.0.1 10.0.0.2
          unicast_peer {; 10.0.0.1; 10.0.0.2; }   | unicast_peer {; 10.0.0.1; 10.0.0.2; } | ? ?
          unicast_peer {; 10.0.0.2; 10.0.0.3; }   | unicast_peer {; 10.0.0.1; 10.0.0.3; } | 10.0.0.1 10.0.0.2 10.0.0.3
          mcast_src_ip 10.0.0.1                               | mcast_src_ip 10.0.0.1     | 10.0.0.1 ?
          unicast_src_ip 10.0.0.1/24; unicast_peer { 10.0.0.2/24 } | | 10.0.0.1 10.0.0.2
          unicast_src_ip fe80::1; unicast_peer { 192.0.2.9 }  |                           | ? ?
          """)
  void theHostsAddressesComeFromTheUnicastSettings(String a, @Nullable String b, String wanted) {
    Result result =
        b == null ? ImportCheck.hosts(instance(a)) : ImportCheck.hosts(instance(a), instance(b));
    assertThat(
            Objects.requireNonNull(result.settings())
                .lines()
                .filter(line -> line.contains("address: ") && !line.endsWith("owner"))
                .map(line -> line.contains("FILL-IN") ? "?" : line.replaceFirst(".* ", "")))
        .containsExactly(wanted.split(" "));
  }

  @Test
  void whatStarlingCannotPutOnAHostIsReported() {
    Result many =
        ImportCheck.hosts(instance("virtual_ipaddress {; ~SEQx(N, 1000) 2001:db8::$N; }"));
    assertThat(many.settings()).contains("address: none");
    assertThat(report(many)).contains("at most 1000 IPs");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "fe80::100/64; 2001:db8::100/64",
        "2001:db8::100/64; fe80::100/64",
        "fe80::100/64; fe80::101/64; }; virtual_ipaddress_excluded {; 2001:db8::100/64",
        "fe80::100/64; }; }; vrrp_sync_group g {; group { i k }; }; vrrp_instance k {;"
            + " virtual_ipaddress {; fe80::100/64; 2001:db8::100/64"
      })
  void aLinkLocalAddressPutsAllOnTheCard(String ips) {
    String file = ("vrrp_instance i {; virtual_ipaddress {; " + ips + "; }; }").replace("; ", "\n");
    assertThat(ImportCheck.hosts(file, file).settings())
        .contains("\"2001:db8::100/64\"", "address: link")
        .containsOnlyOnce("\"fe80::100/64\"");
  }

  @Test
  void aPrefixWithoutTheHostsAddressPutsTheIpsOnTheCard() {
    String vips = "virtual_ipaddress {; 10.0.0.9/24; 10.0.1.9/24; 10.0.2.9/32; }";
    assertThat(report(ImportCheck.hosts(instance("unicast_src_ip 10.0.0.1; " + vips))))
        .containsOnlyOnce("address: link")
        .contains("a:5: 10.0.1.9/24: the host's address is outside");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "use_vmac", "virtual_rules { from 192.0.2.9 table 1 }", "track_file { f }", "smtp_alert",
        "prioritty 5", "track_script { undefined }", "virtual_ipaddress 192.0.2.10",
            "interface a b",
        "virtual_ipaddress { 192.0.2.10 label eth0:1 }", "notify_master", "{{ more }}",
            "{% if a != b %}"
      })
  void nothingIsDroppedSilently(String line) {
    assertThat(report(ImportCheck.hosts(instance(line)))).startsWith("Not carried over:\n  a:2: ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "authentication { auth_type PASS auth_pass SECRET }", "auth_pass SECRET{",
            "auth_pass it's\"SECRET",
        "$P=SECRET; authentication {; auth_pass $P; }", "auth_pas SECRET",
            "interface auth_pass SECRET",
        "auth_hmac { key 1 SECRET }"
      })
  void aPasswordIsNotPrinted(String lines) {
    assertThat(ImportCheck.hosts(instance(lines)).toString()).doesNotContain("SECRET");
  }

  @Test
  void checkNamesEachPlaceholder() {
    String file = instance("interface {{ i }}; virtual_ipaddress { <the IP> }; notify_master ./m");
    String settings =
        Objects.requireNonNull(ImportCheck.files(MemoryFiles.of("f", file), "f").settings());
    var bad = ConfigFile.read(settings, Surroundings.named("n"));
    assertThat(bad.faults())
        .filteredOn(fault -> fault.problem().endsWith("a placeholder of 'starling import'"))
        .extracting(Fault::path)
        .contains(
            "peers[0].name",
            "peers[1].address",
            "services[0].ips[0]",
            "services[0].interfaces[0]",
            "services[0].onStateChange[0]");
  }

  @Test
  @Tag("exhaustive")
  void anyMixOfDirectivesGivesGoodSettings() {
    List<String> lines =
        List.of(
            "priority 255",
            "priority 7",
            "state MASTER",
            "nopreempt",
            "preempt_delay 999999999",
            "interface eth1",
            "interface $X",
            "unicast_src_ip 10.0.0.1",
            "unicast_src_ip 2001:db8::1",
            "unicast_peer { 10.0.0.2 }",
            "unicast_peer { 10.0.0.1 }",
            "virtual_ipaddress { 10.0.0.2/8 }",
            "virtual_ipaddress { 10.0.0.0/24 dev eth2 }",
            "virtual_ipaddress { 127.0.0.1 }",
            "virtual_ipaddress { fe80::1 }",
            "virtual_ipaddress { 169.254.1.1 }",
            "track_script { s }",
            "track_script { s weight 1 reverse }",
            "track_interface { eth1 }",
            "notify /bin/n app",
            "notify_stop \"a | b\"",
            "notify_master \"/bin/m $STARLING_IP\"",
            "}; vrrp_instance __A__ {",
            "}; vrrp_instance null {",
            "}; vrrp_sync_group i {; group { i null }");
    Random random = new Random(20);
    for (int round = 0; round < 300; round++) {
      String[] files = new String[1 + random.nextInt(3)];
      for (int i = 0; i < files.length; i++) {
        String body =
            random.ints(6, 0, lines.size()).mapToObj(lines::get).collect(Collectors.joining("; "));
        files[i] = instance("virtual_ipaddress { 192.0.2.8 }; " + body) + SCRIPT;
      }
      assertThat(ImportCheck.filled(ImportCheck.hosts(files)).services()).isNotEmpty();
    }
  }
}
