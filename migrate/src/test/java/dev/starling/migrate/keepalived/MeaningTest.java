package dev.starling.migrate.keepalived;

import static dev.starling.migrate.keepalived.ConversionTest.instance;
import static dev.starling.migrate.keepalived.ConversionTest.options;
import static dev.starling.migrate.keepalived.ConversionTest.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.migrate.keepalived.KeepalivedImport.Result;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Fault;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.config.health.Check;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files whose meaning lies in their scripts, or in several directives together. */
class MeaningTest {
  private static String script(String name, String command, String weight) {
    return "vrrp_script %s {\nscript \"%s\"\nweight %s\n}\n".formatted(name, command, weight);
  }

  /** Imports a command as a check's line, as its script, and as a script that this one calls. */
  private static List<Result> everyForm(String command, String more) {
    return Stream.of(command, "/etc/keepalived/bin/inner", "/bin/bash /opt/outer.sh 1")
        .map(
            line ->
                instance("interface lan0; track_script { s }; " + more) + script("s", line, "-9"))
        .map(
            file ->
                MemoryFiles.of(
                    "h/f",
                    file,
                    "h/bin/inner",
                    "#!/bin/sh\n# stop keepalived\n" + command,
                    "h/outer.sh",
                    ". /etc/keepalived/bin/inner; . /opt/outer.sh"))
        .map(files -> ImportCheck.files(files, "h/f"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "pgrep web || systemctl stop keepalived.service, true",
    "/etc/init.d/keepalived stop, true",
    "pkill -9 keepalived, true",
    "xargs kill </run/keepalived.pid, true",
    "grep MASTER /tmp/keepalived.data, true",
    "echo keepalived is fine, false",
    "test -e /etc/keepalived/up >>/var/log/keepalived.log, false"
  })
  void aScriptThatUsesKeepalivedIsReported(String command, boolean reported) {
    for (Result result : everyForm(command, "")) {
      assertThat(report(result).contains("asks keepalived")).as(report(result)).isEqualTo(reported);
      assertThat(report(result)).doesNotContain("was not read");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/opt/probe", "python3 /usr/bin/probe.py", "/opt/probe || exit 1"})
  void aScriptThatIsNotAtHandIsReported(String command) {
    assertThat(report(everyForm(command, "").getFirst())).contains("f:3: the script was not read");
  }

  @ParameterizedTest
  @CsvSource({
    "ip -4 -o a s dev lan0 | grep 192.0.2.9, link",
    "/sbin/ip address | grep lan0 | grep 192.0.2.9, link",
    "ip addr | grep 192.0.2.9/24, link",
    "hostname -I | grep 192.0.2.9, link",
    "ip addr show 2>/dev/null | grep -q 192.0.2.9, owner",
    "ip link show lan0, owner"
  })
  void aScriptThatLooksAtTheCardFindsTheIpThere(String command, String address) {
    for (Result result : everyForm(command, "")) {
      assertThat(result.settings()).contains("address: " + address);
      assertThat(report(result).contains("looks for an address")).isEqualTo(address.equals("link"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "pidof kea, systemctl --no-block stop ntp kea.service, it has when: owner",
    "pidof kea, /etc/init.d/kea stop, it has when: owner",
    "nc -z ::1 67, service kea stop, add when: owner",
    "pidof kea, systemctl restart kea, the command runs"
  })
  void aCheckOfWhatOnlyTheMasterRunsIsForTheOwner(String command, String onBackup, String note) {
    String hooks = "notify_master \"systemctl start kea\"; notify_backup \"" + onBackup + "\"";
    for (Result result : everyForm(command, hooks)) {
      assertThat(report(result)).contains(note);
      assertThat(options(result).hasOwnerChecks()).isEqualTo(note.startsWith("it has"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "-70, -25, '[70, 25]', ",
    "70, 25, '[70, 25]', ",
    "-12, -14, '[12, 14]', only together with others",
    "-30, -40, '[30, 40]', some combinations",
    "-200, -25, '[200, 25]', some combinations",
    "-25, -10, [25], some combinations",
    "-3, -4, [], too small"
  })
  void weightsSelectTheSameHostOrTheReportSaysSo(
      String one, String other, String weights, @Nullable String note) {
    String scripts = script("x", "/bin/x", one) + script("y", "/bin/y", other);
    String tracked = "; track_script {; x; y; }";
    Result result =
        ImportCheck.hosts(
            instance("priority 140" + tracked) + scripts,
            instance("priority 120" + tracked) + scripts);
    assertThat(options(result).checks().stream().map(Check::weight).toList()).hasToString(weights);
    if (note == null) {
      assertThat(report(result)).doesNotContain("weight");
    } else {
      assertThat(report(result)).contains(note);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "notify_master /bin/n, one at a time, true",
    "notify_master /bin/n, move that to onClaim, true",
    "notify /bin/n, move that to onClaim, true",
    "notify_fault /bin/n, move that to onClaim, false",
    "track_script { s }, one pass is now enough, true"
  })
  void anotherTimingIsReported(String line, String note, boolean reported) {
    String report =
        report(ImportCheck.hosts(script("s", "/bin/s", "0\ninit_fail\nrise 3") + instance(line)));

    assertThat(report.contains(note)).as(report).isEqualTo(reported);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nopreempt                                  | 3 | 3000  |
          notify_master /bin/n; advert_int 2         | 3 | 6000  |
          nopreempt; advert_int 0.5                  | 5 | 2500  |
          nopreempt; down_timer_adverts 9            | 5 | 9000  |
          priority 100                               | 3 | 3000  |
          nopreempt; advert_int 250                  | 3 | 600000 | after 600s, not 750s
          nopreempt; advert_int 0.01                 | 3 | 0     | after 200ms, not 30ms
          advert_int 1                               | 3 | 0     | set takeoverDelay: 3s
          preempt_delay 9; smtp_alert; advert_int 4  | 3 | 0     | set takeoverDelay: 12s
          """)
  void aCostlyMoveWaitsAsLongAsInKeepalived(
      String lines, int adverts, long millis, @Nullable String note) {
    String global = "global_defs {\nvrrp_down_timer_adverts " + adverts + "\n}\n";
    Result result =
        ImportCheck.hosts(global + instance("priority 101; " + lines), global + instance(lines));

    assertThat(ImportCheck.filled(result).services().getFirst().takeoverDelay()).hasMillis(millis);
    assertThat(report(result).contains(Objects.toString(note, "silent host")))
        .isEqualTo(note != null);
  }

  @ParameterizedTest
  @CsvSource({"interface lan0, lo, [lan0]", "interface lan0, lo:1, [lan0]", "interface lo, lo, []"})
  void loIsNoInterfaceForClients(String line, String device, String interfaces) {
    Result result = ImportCheck.hosts(instance(line).replace(".9", ".9 dev " + device));

    assertThat(options(result).interfaces()).hasToString(interfaces);
    assertThat(options(result).checks()).isEmpty();
    assertThat(report(result)).contains("no client reaches lo");
  }

  @Test
  void anInstanceWithoutAnAddressGetsTheGuideForProviders() {
    assertThat(report(ImportCheck.hosts("vrrp_instance i {\nnotify /bin/n\n}\n")))
        .contains("docs/guides/provider.md");
  }

  @ParameterizedTest
  @CsvSource({"vrrp_script, script", "vrrp_track_process, process"})
  void aCheckDefinedAfterItsUseIsReported(String block, String kind) {
    String definition = block + " s {\n" + kind + " web\n}\n";
    String use = instance("track_" + kind + " { s }");

    assertThat(report(ImportCheck.hosts(use + definition))).contains("after its use");
    assertThat(report(ImportCheck.hosts(definition + use))).doesNotContain("after its use");
  }

  @Test
  void eachCardVariableHasItsPlaceholderAndItsCheck() {
    String file =
        instance(
            "interface {{ lan }}; track_interface { $SAN }; virtual_ipaddress {;"
                + " 203.0.113.9/29 dev {{ wan }}; }");
    Result result = ImportCheck.hosts(file, file);
    assertThat(options(result).ipInterfaces().values()).hasSize(2).doesNotHaveDuplicates();
    assertThat(options(result).checks()).extracting(Check::test).hasSize(3).doesNotHaveDuplicates();
    var unfilled = ConfigFile.read(String.valueOf(result.settings()), Surroundings.named("a"));
    assertThat(unfilled.faults()).extracting(Fault::path).contains("services[0].checks[0].exec[3]");
  }

  @Test
  void theCardOfAnInstanceIsCheckedAlthoughItsIpIsOnAnother() {
    String file = instance("interface sync0").replace("192.0.2.9", "192.0.2.9 dev lan0");
    assertThat(ImportCheck.hosts(file).settings()).contains("interfaces: [lan0]", "net/sync0/");
  }

  @ParameterizedTest
  @CsvSource({
    "hcloud floating-ip assign web lb1, routeCommand",
    "aws ec2 associate-address --instance-id i-1, routeCommand",
    "conntrackd -c, gateways.md"
  })
  void aScriptWithAnEquivalentGetsAdvice(String command, String advice) {
    everyForm(command, "").forEach(it -> assertThat(report(it)).contains(advice));
  }
}
