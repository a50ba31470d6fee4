package dev.starling.speaker.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.Problem;
import dev.starling.speaker.Samples;
import dev.starling.speaker.announce.address.AddressReport;
import dev.starling.speaker.apps.hooks.ApplicationSamples;
import dev.starling.speaker.apps.hooks.ApplicationStatus;
import dev.starling.speaker.cli.table.StatusTable;
import dev.starling.speaker.core.linkcheck.LinkEvidence;
import dev.starling.speaker.core.linkcheck.Reach;
import dev.starling.speaker.http.ConfigStatus;
import dev.starling.speaker.http.Findings;
import dev.starling.speaker.http.StatusJson;
import dev.starling.speaker.http.StatusReport;
import dev.starling.speaker.status.json.JsonTree;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusTableTest {
  private static final String TABLE =
      """
      node       n1, starling 0.1.0
      state      ACTIVE for 1.8 s (all expected are heard)
      refused    starling.yaml:1:1: bad
        remedy   The previous settings stay in force. Correct the file as the fault says.
      view       n1-7 for 1.8 s, 2 members of 4 expected, a majority
      permit     held, 143 ms left
      key        0a1b2c3d, the newest for 1.0 s, not yet at n3
      key        55443322, loaded 5.0 s ago, accepted while the key file lists it
      key        99887766, loaded 1 min 0 s ago, accepted until 10 min after all members have the newest
      dropped    datagrams since the start: 7 altered or forged (bad_tag)

      MEMBER  LIFE     STATE     USABLE LINKS
      n1 *    n1/ab12  settled   eth0
      n3      n3/cd34  draining

      PEER  IN THE VIEW  NEWEST KEY  LAST HEARD
      n2    no                       never
      n3    yes          99887766    12 ms ago

      LINK  STATE   MAC
      eth0  usable  02:00:00:00:00:01
      eth1  gone

      IP         SERVICE  OWNER  STATE         FOR    CANDIDATES  EXCLUDED
      10.0.0.80  web      n1 *   answering     1.8 s  n1          n2:NOT_A_MEMBER n3:DRAINING
      10.0.0.81  mail            NO_CANDIDATE  0 ms               n1:NODE_NOT_LISTED

      FAILOVER  FROM  TO  IPS  AGO    TOOK ms  PHASES ms
      DEATH     n2    n1  2    2.0 s  212.4    lastHeard 0.0, suspected 203.1, view 207.9, \
      claimed 208.0, firstFrame 212.4
      DRAIN     n3    n1  1    3.0 s  1.0      claimed 0.0, firstFrame 1.0

      config     starling.yaml, in force since 2026-11-30T03:15:25Z
      priority   realtime refused: why

      LIFE       = the id of a speaker's process; it changes with each restart
      *          = this node; as a usable link, any link for services that name none
      gone       = this host has no interface of that name
      """;

  @Test
  void everythingIsShown() throws IOException {
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    StatusJson.write(report(), json);
    assertThat(table(json.toByteArray())).isEqualTo(TABLE);
  }

  @Test
  void aCheckedLinkShowsWhatItReaches() throws IOException {
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    var dead = new LinkEvidence(Reach.NONE, true, false, List.of());
    StatusJson.write(report(), new Findings(List.of(), Map.of("eth0", dead)), json);

    assertThat(table(json.toByteArray()))
        .contains(
            """
        LINK  STATE  MAC                REACHES
        eth0  dead   02:00:00:00:00:01  none
        eth1  gone
        """);
  }

  static StatusReport report() {
    return new StatusReport(
        "0.1.0",
        2_100,
        Instant.EPOCH,
        Samples.status(),
        membership(),
        new TreeMap<>(),
        new ConfigStatus(
            "starling.yaml",
            Instant.parse("2026-11-30T03:15:25Z"),
            List.of("starling.yaml:1:1: bad")),
        "realtime refused: why");
  }

  private static SortedMap<String, Object> membership() {
    SortedMap<String, Object> fields = new TreeMap<>();
    fields.put("problem", "");
    fields.put("drops", new TreeMap<>(Map.of("bad_tag", 7L, "replay", 0L)));
    fields.put(
        "keys",
        List.of(
            Map.of("id", "0a1b2c3d", "newest", true, "ageMillis", 1000L, "laggards", List.of("n3")),
            Map.of("id", "55443322", "newest", false, "listed", true, "ageMillis", 5000L),
            Map.of(
                "id", "99887766", "newest", false, "ageMillis", 60_000L, "laggards", List.of())));
    fields.put(
        "peers",
        List.of(
            Map.of("node", "n2", "member", false, "newestKeyId", "", "lastHeardMillis", -1L),
            Map.of(
                "node", "n3", "member", true, "newestKeyId", "99887766", "lastHeardMillis", 12L)));
    return fields;
  }

  @Test
  void problemsFollowTheStateEachWithItsRemedy() throws IOException {
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    var problem = new Problem("peer_silent", "n2", "n2 is silent.", "Start it.");
    StatusJson.write(report(), new Findings(List.of(problem), Map.of()), json);
    assertThat(json.toString(UTF_8))
        .contains("\"problems\":[{\"cause\":\"peer_silent\",\"peer\":\"n2\",");
    assertThat(table(json.toByteArray()).lines().skip(2).limit(2))
        .containsExactly("problem    n2 is silent.", "  remedy   Start it.");
  }

  @Test
  void checksAndCommandsShowTheirStateAndError() throws IOException {
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    StatusJson.write(
        report(),
        new Findings(List.of(), Map.of(), AddressReport.NONE, ApplicationSamples.failing()),
        json);
    assertThat(table(json.toByteArray()))
        .containsPattern("web +tcp localhost:80 +failing .* demote .* ago: connection refused")
        .containsPattern("web +onClaim +failed .* failover +exit code 1");
  }

  @Test
  void managedAddressesHaveAColumnAndWarningsALine() throws IOException {
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    var warning = new Problem("address_missing", "", "No link has it.", "Add it.");
    var addresses =
        new AddressReport(
            Map.of("web", "owner", "mail", "healthy"),
            Map.of("10.0.0.80", List.of("lo")),
            List.of(warning));
    StatusJson.write(
        report(), new Findings(List.of(), Map.of(), addresses, ApplicationStatus.NONE), json);
    assertThat(table(json.toByteArray()))
        .contains("warning    No link has it.\n  remedy   Add it.\n")
        .containsPattern("(?m)^IP .* ADDRESS$")
        .containsPattern("(?m)^10.0.0.80 .* owner, on lo$")
        .containsPattern("(?m)^10.0.0.81 .* healthy, not here$");
  }

  @Test
  void aCapabilityIsShownWhileItWaitsForMembers() throws IOException {
    String json =
        """
        {"membership":{"capabilities":[
        {"name":"one","active":true,"waitingFor":[]},
        {"name":"two","active":false,"waitingFor":["n2","n3"]}]}}
        """;
    assertThat(table(json.getBytes(UTF_8)))
        .containsOnlyOnce("upgrade")
        .contains("upgrade    two is off until supported by n2 n3\n");
  }

  @ParameterizedTest
  @CsvSource({
    "active, host probe active; 1 of 2 hosts answer",
    "waiting, host probe not in use until set on n3",
    "too-few-peers, host probe not in use: it needs three members and two observers",
    "off, ''"
  })
  void theHostProbeIsShownWhereItIsSet(String state, String line) throws IOException {
    String json =
        """
        {"membership":{"hostProbe":{"state":"%s","waitingFor":["n3"],
        "hosts":{"n2":"answers","n3":"testing"}}}}
        """
            .formatted(state);
    assertThat(table(json.getBytes(UTF_8)).lines().filter(each -> each.startsWith("host probe")))
        .isEqualTo(line.lines().toList());
  }

  @Test
  void aLoneSpeakerWithoutAServiceOrAGraceBlamesNothing() throws IOException {
    String json =
        """
        {"expected":2,"view":{"members":[{"node":"n1"}]},
        "membership":{"stallGraceMillis":0,"stallGraceObstacle":"an older release runs on n2"}}
        """;
    assertThat(table(json.getBytes(UTF_8)))
        .contains("1 member of 2", "witness    not asked", "no grace: an older release runs on n2");
  }

  @Test
  void aStallIsShownWithItsLength() throws IOException {
    String json =
        """
        {"membership":{"stallGraceMillis":3000,
        "stalls":[{"node":"n2","millis":640,"outcome":"resumed","ageMillis":12400}]}}
        """;

    assertThat(table(json.getBytes(UTF_8)))
        .contains("stalls     grace of 3000 ms", "stall      n2 for 640 ms, 12 s ago: resumed");
  }

  @Test
  void whatAnOtherSpeakerDoesNotTellIsLeftOut() throws IOException {
    assertThat(table("{}".getBytes(UTF_8)))
        .contains("view       none yet")
        .contains("permit     not held: silent");
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, answers",
    "true, false, does not answer",
    "false, true, none on eth0: its carrier counts",
    "false, false, none on eth0: its carrier counts"
  })
  void whoeverIsAloneShowsWhetherThereIsAWitness(boolean witness, boolean witnessed, String shown)
      throws IOException {
    String json =
        """
        {"expected":2,"witnessed":%s,"view":{"members":[{"node":"n1"}]},
        "links":[{"name":"eth0","usable":true,"witness":%s},{"name":"eth1","witness":false}]}
        """
            .formatted(witnessed, witness);
    assertThat(table(json.getBytes(UTF_8))).contains("witness    " + shown + "\n");
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, port of br0: name br0 instead, port of br0: name br0 instead",
    "true, true, '', not captured",
    "true, false, port of br0: name br0 instead, port of br0: name br0 instead",
    "true, false, '', no carrier",
    "false, false, '', down"
  })
  void aLinkThatIsNotUsableShowsWhy(boolean up, boolean carrier, String obstacle, String shown)
      throws IOException {
    String json =
        """
        {"links":[{"name":"eth0","present":true,"up":%s,"carrier":%s,"obstacle":"%s"}]}
        """
            .formatted(up, carrier, obstacle);
    assertThat(table(json.getBytes(UTF_8))).contains("\neth0  " + shown + "\n");
  }

  @Test
  void everyPrefixAndEveryFlippedBitIsShownSafelyOrRefused() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StatusJson.write(report(), out);
    byte[] json = out.toByteArray();
    assertThat(StatusCheck.check(json)).isEqualTo(TABLE);
    for (int length = 0; length < json.length - 1; length++) {
      assertThat(StatusCheck.check(Arrays.copyOf(json, length))).as("%d bytes", length).isNull();
    }
    for (int bit = 0; bit < json.length * 8; bit++) {
      byte[] flipped = json.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      StatusCheck.check(flipped);
    }
  }

  /** Whoever answers, it is shown as text: it moves no cursor and hides nothing. */
  @Test
  void whatATerminalWouldObeyIsMarked() {
    assertThat(StatusCheck.check("{\"node\":\"\\u001b[2Jn1\\u202e\",\"version\":\"\\ud800\"}"))
        .startsWith("node       ?[2Jn1?, starling ?\n");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0 ms",
    "999, 999 ms",
    "1000, 1.0 s",
    "59900, 59.9 s",
    "60000, 1 min 0 s",
    "3599999, 59 min 59 s",
    "3600000, 1 h 0 min",
    "86400000, 1 d 0 h",
    "1000000000, 11 d 13 h"
  })
  void agesHaveTwoUnits(double millis, String age) {
    assertThat(StatusTable.age(millis)).isEqualTo(age);
  }

  private static String table(byte[] json) throws IOException {
    StringWriter out = new StringWriter();
    PrintWriter printer = new PrintWriter(out);
    new StatusTable(printer).print(JsonTree.read(json));
    printer.flush();
    return out.toString().replace(System.lineSeparator(), "\n");
  }

  @Test
  void aRestartGraceIsShownWithItsRemainingTime() throws IOException {
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    StatusJson.write(report(), Samples.restarting("10.0.0.80"), json);
    assertThat(json.toString(UTF_8)).contains("\"restarts\":[{\"node\":\"n2\",\"planned\":true,");
    assertThat(table(json.toByteArray()))
        .contains("n2 is restarting its speaker, and keeps 1 IP(s) for at most 20.0 s; this node");
  }
}
