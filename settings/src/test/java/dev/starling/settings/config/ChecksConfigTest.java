package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.Penalty;
import dev.starling.core.health.Thresholds;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.settings.ServiceFiles;
import dev.starling.settings.config.health.Check;
import dev.starling.settings.config.health.CheckProbe;
import dev.starling.settings.config.health.CheckProbe.Endpoint;
import dev.starling.settings.config.health.CheckProbe.StatusRange;
import dev.starling.settings.config.health.Hooks;
import dev.starling.settings.config.health.Program;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChecksConfigTest {
  static final String ROLE = "checks: [{exec: [is-primary], role: true}]";
  static final String SELECTS = "checks: [{exec: [is-replica], selects: true}]";
  static final String SYNCHRONOUS =
      "onClaim: [a]\nreplicated: true\nonStandbyChange: [b]\nchecks: [{tcp: 1, when: standby}]";
  static final String FULL =
      """
      checks:
      - {tcp: 80, name: front, interval: 2s, timeout: 4s, rise: 5, fall: 6, onFailure: exclude}
      - http: "https://[::1]:6443/readyz?token=s3cret#top"
        status: [200, 3xx, 401-403]
        host: kubernetes
        verify: true
        caFile: ca.crt
        certFile: /pki/client.crt
        keyFile: /pki/client.key
      - {exec: [pgrep, -x, haproxy], user: nobody, weight: 15, when: owner, startup: 1m,
         backoff: 5s}
      - {dns: _ldap._tcp.Example.com., server: "bind:5353", type: srv}
      onClaim: [/bin/sh, -c, "echo ${STARLING_IP} {{.State}}", "", 007]
      onRelease: /etc/starling/demote
      onStateChange: [/etc/starling/report]
      promotes: true
      takeoverDelay: 5s
      webhookFile: /etc/starling/webhook
      webhookCaFile: /pki/ca.crt
      commandTimeout: 1m
      commandUser: postgres:adm
      """;

  private static final String HEAD =
      """
      bind: 10.0.0.1
      keyFile: key
      oneNodeCluster: true
      services:
      """;

  @Test
  void aRoleCheckExcludesItsNode() {
    Check check = good(ROLE).checks().getFirst();

    assertThat(check.test().role()).isTrue();
    assertThat(check.onFailure()).isEqualTo(ServiceHealth.EXCLUDED);
  }

  @Test
  void aCheckMaySelectHostsWithoutJudgingTheirHealth() {
    assertThat(good(SELECTS).checks().getFirst().test().selects()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          checks: [{tcp: 80, selects: true}]               | give http or exec
          checks: [{exec: [a], role: true, selects: true}] | does not go with role
          webhookCaFile: /pki/ca.crt                       | webhookFile
          priority: 100                                    | list the hosts in prefer
          """)
  void aKeyThatCannotApplyNamesTheRemedy(String settings, String expected) {
    assertThat(faults(service(settings))).singleElement().asString().contains(expected);
  }

  @Test
  void aStandbyCheckCostsNothingAndCountsItsFirstPass() {
    ServiceSettings service = good("onClaim: [a]\nchecks: [{tcp: 80, when: standby}]");
    Check check = service.checks().getFirst();

    assertThat(check.penalty()).isEqualTo(Penalty.NONE);
    assertThat(check.test().thresholds().rise()).isOne();
    assertThat(service.healthChecks()).isEmpty();
    assertThat(service.takeover().checksStandby()).isTrue();
    assertThat(good("onClaim: [a]\nchecks: [{tcp: 80}]").takeover().checksStandby()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          weight: 5          | ''              | no effect with when: standby
          onFailure: exclude | ''              | no effect with when: standby
          startup: 5s        | ''              | no effect without when: owner
          role: true         | ''              | does not go with role
          rise: 2            | promotes: false | needs a primary
          """)
  void aStandbyCheckRefusesWhatCannotApply(String option, String own, String expected) {
    String settings =
        "onClaim: [a]\nchecks: [{exec: [b], when: standby, %s}]\n%s".formatted(option, own);
    assertThat(faults(service(settings))).singleElement().asString().contains(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          []                                                    | 0
          [{tcp: 1}]                                            | 4500
          [{tcp: 1}, {tcp: 2, interval: 2s, fall: 4}]           | 9000
          [{exec: [/bin/true]}]                                 | 12000
          [{tcp: 1, when: owner, onFailure: exclude}]           | 4000
          [{tcp: 1, weight: 15}, {tcp: 2, when: standby}]       | 0
          """)
  void theSlowestCheckOfFullWeightGivesTheLag(String checks, long millis) {
    assertThat(good("onClaim: [a]\nchecks: " + checks).takeover().checkLagNanos())
        .isEqualTo(Duration.ofMillis(millis).toNanos());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                | {tcp: 1}               | 7
          takeoverDelay: 9s | {tcp: 1, interval: 2s} | 5
          ''                | {tcp: 1, fall: 1}      | 1
          replicated: false | {tcp: 1}               | 1
          promotes: false   | {tcp: 1}               | 1
          """)
  void onlyAPrimaryWithDataOfItsOwnGetsTimeToRecover(String more, String check, int runs) {
    Thresholds thresholds =
        good("onClaim: [a]\nchecks: [%s]\n%s".formatted(check, more))
            .checks()
            .getFirst()
            .test()
            .thresholds();

    assertThat(thresholds.fallWhenDown()).isEqualTo(runs);
    assertThat(thresholds.ofSlowRun().fallWhenDown()).isEqualTo(Math.min(runs, 3));
  }

  @Test
  void theCoreLearnsOfTheCommandForAStandby() {
    assertThat(good(SYNCHRONOUS).takeover().hasOnStandbyChange()).isTrue();
  }

  @Test
  void everySettingIsRead() {
    ServiceSettings options = good(FULL);
    Duration half = Duration.ofMillis(500);
    var tcp = new CheckProbe.Tcp(new Endpoint("localhost", 80));
    var http =
        new CheckProbe.Http(
            new Endpoint("::1", 6443),
            "/readyz?token=s3cret",
            "kubernetes",
            List.of(
                new StatusRange(200, 200), new StatusRange(300, 399), new StatusRange(401, 403)),
            new CheckProbe.Tls(true, "ca.crt", "/pki/client.crt", "/pki/client.key"));
    var dns = new CheckProbe.Dns(new Endpoint("bind", 5353), "_ldap._tcp.example.com", "SRV");
    var exec = new CheckProbe.Exec(new Program(List.of("pgrep", "-x", "haproxy"), "nobody"));
    assertThat(options.checks())
        .containsExactly(
            new Check(
                "front",
                test(tcp, Duration.ofSeconds(2), Duration.ofSeconds(4), new Thresholds(5, 6, 6)),
                ServiceHealth.EXCLUDED,
                ServiceHealth.FULL_WEIGHT),
            new Check(
                "https://[::1]:6443",
                test(http, half, Duration.ofSeconds(1), new Thresholds(2, 3, 11)),
                ServiceHealth.DEMOTED,
                ServiceHealth.FULL_WEIGHT),
            new Check(
                "exec pgrep",
                new Check.Test(
                    exec,
                    half,
                    Duration.ofSeconds(3),
                    new Thresholds(2, 3, 1),
                    new Check.Owner("web", Duration.ofMinutes(1), Duration.ofSeconds(5)),
                    /* role= */ false,
                    /* selects= */ false),
                ServiceHealth.DEMOTED,
                15),
            new Check(
                "dns _ldap._tcp.example.com SRV",
                test(dns, half, Duration.ofSeconds(1), new Thresholds(2, 3, 11)),
                ServiceHealth.DEMOTED,
                ServiceHealth.FULL_WEIGHT));
    List<String> claim = List.of("/bin/sh", "-c", "echo ${STARLING_IP} {{.State}}", "", "007");
    assertThat(options.hooks())
        .isEqualTo(
            new Hooks(
                new Program(claim, "postgres:adm"),
                new Program(List.of("/etc/starling/demote"), "postgres:adm"),
                new Program(List.of("/etc/starling/report"), "postgres:adm"),
                null,
                Collections.emptySortedMap(),
                Duration.ofMinutes(1),
                new Hooks.Webhook("/etc/starling/webhook", "/pki/ca.crt")));
  }

  /** A test that every node runs. */
  private static Check.Test test(
      CheckProbe probe, Duration interval, Duration timeout, Thresholds thresholds) {
    return new Check.Test(
        probe,
        interval,
        timeout,
        thresholds,
        /* owner= */ null,
        /* role= */ false,
        /* selects= */ false);
  }

  @Test
  void aUrlInThePlaceOfItsFileIsRefusedAndNotQuoted() {
    String text = ServiceFiles.text(ServiceFiles.web("webhookFile: 'https://example.com/s3cr'"));
    assertThat(ConfigFile.read(text, Surroundings.named("n1")).faults())
        .singleElement()
        .asString()
        .contains("write the URL into a file")
        .doesNotContain("s3cr");
  }

  @Test
  void onStateChangeRestrictsNothing() {
    String text =
        ServiceFiles.text(ServiceFiles.web("onStateChange: [/bin/tell], probePorts: [80]"))
            + "connections: {drain: 1m}\n";
    var config = Objects.requireNonNull(ConfigFile.read(text, Surroundings.named("n1")).config());
    ServiceSettings service = config.services().getFirst();

    assertThat(service.hooks().onStateChange()).isEqualTo(new Program(List.of("/bin/tell"), null));
    assertThat(service.hooks().isEmpty()).isTrue();
    assertThat(service.runsAlike()).isTrue();
    assertThat(service.connections().drains()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {tcp: "80"}                            | tcp localhost:80
          {tcp: ":80"}                           | tcp localhost:80
          {tcp: "0.0.0.0:80"}                    | tcp localhost:80
          {tcp: "[2001:DB8::1]:80"}              | tcp [2001:db8::1]:80
          {tcp: "bind:80"}                       | tcp bind:80
          {http: "HTTP://LocalHost"}             | http://localhost:80
          {http: "https://127.0.0.1?a=b"}        | https://127.0.0.1:443
          {dns: example.com}                     | dns example.com A
          {dns: ., type: NS}                     | dns . NS
          {exec: [/opt/my app/check, secret]}    | exec check
          [{exec: [a, x]}, {exec: [a, y]}]       | exec a #2
          """)
  void aCheckIsNamedAfterItsTarget(String checks, String name) {
    assertThat(good("checks: " + checks).checks().getLast().name()).isEqualTo(name);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {dns: a}                       | 127.0.0.1:53
          {dns: a, server: 5353}         | localhost:5353
          {dns: a, server: bind}         | bind:53
          {dns: a, server: 127.0.0.53}   | 127.0.0.53:53
          {dns: a, server: "::1"}        | [::1]:53
          {dns: a, server: "[::1]:5353"} | [::1]:5353
          """)
  void aDnsServerIsAHostOrAPortOrBoth(String check, String server) {
    CheckProbe probe = good("checks: " + check).checks().getFirst().test().probe();
    assertThat(((CheckProbe.Dns) probe).server()).hasToString(server);
  }

  @Test
  void aDnsNameHasTheLimitsOfTheProtocol() {
    String labels = ("a".repeat(63) + ".").repeat(3);
    assertThat(good("checks: {dns: " + labels + "a".repeat(61) + ".}").checks()).hasSize(1);
    for (String name : List.of(labels + "a".repeat(62), "a".repeat(64))) {
      assertThat(faults(service("checks: {dns: " + name + "}")))
          .singleElement()
          .asString()
          .contains("is not a DNS name");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', false",
    "'caFile: ca', true",
    "'verify: true', true",
    "'caFile: ca, verify: false', false"
  })
  void aCertificateIsVerifiedOnRequestOrWithACa(String options, boolean verify) {
    Check check = good("checks: {http: 'https://localhost', " + options + "}").checks().getFirst();
    CheckProbe.Tls tls = Objects.requireNonNull(((CheckProbe.Http) check.test().probe()).tls());
    assertThat(tls.verify()).isEqualTo(verify);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          checks: [{}]                                      | has nothing to check
          checks: [{tpc: 80}]                               | did you mean
          checks: [{tcp: 80, exec: [a]}]                    | make it a check of its own
          checks: [{tcp: 0}]                                | has no valid port
          checks: [{tcp: 65536}]                            | has no valid port
          checks: [{tcp: 10.0.0.1}]                         | names no host and port
          checks: [{tcp: "::1:80"}]                         | "[::1]:80"
          checks: [{tcp: "db:5432"}]                        | resolves no names
          checks: [{tcp: 80, status: 200}]                  | no effect without http
          checks: [{tcp: 80, user: root}]                   | no effect without exec
          checks: [{tcp: 80, interval: 2}]                  | has no unit
          checks: [{tcp: 80, weight: -20}]                  | 1 to 255
          checks: [{tcp: 1, weight: 5, onFailure: exclude}] | no effect with onFailure
          checks: [{tcp: 80, when: master, startup: 5s}]    | always or owner or standby
          checks: [{tcp: 80, when: standby}]                | needs a primary
          replicated: false                                 | needs a primary
          onStandbyChange: [a]                              | needs a check with when: standby
          checks: [{tcp: 80, startup: 5s}]                  | no effect without when: owner
          checks: [{tcp: 80, when: always, backoff: 5s}]    | no effect without when: owner
          checks: [{tcp: 80, role: true}]                   | give http or exec
          checks: [{exec: [a], role: true, weight: 5}]      | does not go with role
          checks: [{tcp: 80, fall: 0}]                      | out of range
          checks: [{tcp: 80, onFailure: fault}]             | give demote or exclude
          checks: [{tcp: 1, name: a}, {tcp: 2, name: a}]    | is given twice
          checks: [{http: /healthz}]                        | is not an http or https URL
          checks: [{http: "http://www.example.com/"}]       | the server's name as host
          checks: [{http: "http://a:b@localhost/"}]         | http: has a user or a password
          checks: [{http: "http://localhost/a b"}]          | percent-encode it
          checks: [{http: "http://localhost", caFile: a}]   | no effect without an https URL
          checks: [{http: "https://localhost", keyFile: a}] | give certFile too
          checks: [{http: "http://localhost", status: 99}]  | is not an HTTP status
          checks: [{http: "http://localhost", host: a b}]   | is not a host name
          checks: [{dns: 53}]                               | is an address or a port
          checks: [{dns: 127.0.0.1}]                        | address or port as server
          checks: [{dns: a..b}]                             | is not a DNS name
          checks: [{dns: bücher.example}]                   | in ASCII
          checks: [{dns: a, type: AXFR}]                    | give one of A, AAAA
          checks: [{dns: a, server: ns1}]                   | resolves no names
          checks: [{dns: a, server: 0}]                     | has no valid port
          checks: [{dns: a, tcp: 53}]                       | make it a check of its own
          checks: [{tcp: 53, type: A}]                      | no effect without dns
          checks: [{exec: pgrep haproxy}]                   | is a shell string
          checks: [{exec: [pgrep haproxy]}]                 | arguments in one element
          checks: [{exec: [/usr/bin/pgrep -x a]}]           | arguments in one element
          checks: [{exec: []}]                              | is an empty list
          checks: [{exec: [a], user: "--root"}]             | is not a valid user
          onClaim: systemctl start nginx                    | [/bin/sh, -c,
          onClaim: [./promote]                              | give the whole path
          onClaim: [[a]]                                    | give one program
          onClaim: [a, $STARLING_IP]                        | only a shell expands
          onClaim: [a, {b: c}]                              | put the argument in quotes
          onClaim: [a, "\\0"]                               | NUL
          commandTimeout: 5s                                | no effect without onClaim
          """)
  void aMistakeHasOneFaultWithItsRemedy(String settings, String expected) {
    assertThat(faults(service(settings))).singleElement().asString().contains(expected);
  }

  @Test
  void equalChecksCountOnceTowardsTheLimit() {
    assertThat(read(services(1_100, 1_000)).config()).isNotNull();
    assertThat(faults(services(1_100, 1_010))).singleElement().asString().contains("at most 1000");
  }

  private static String services(int count, int ports) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(
            i ->
                "- {name: s"
                    + i
                    + ", ips: 10.0.%s.%s".formatted(1 + i / 250, 1 + i % 250)
                    + ", checks: {tcp: "
                    + (1 + i % ports)
                    + "}}\n")
        .collect(Collectors.joining());
  }

  private static String service(String settings) {
    return "- name: web\n  ips: [10.0.0.80]\n" + settings.indent(2);
  }

  private static ConfigFile.Reading read(String services) {
    byte[] bytes = (HEAD + services).getBytes(StandardCharsets.UTF_8);
    return ConfigFile.read(bytes, Surroundings.named("n1"));
  }

  private static List<String> faults(String services) {
    return read(services).faults().stream().map(fault -> fault.text("f")).toList();
  }

  private static ServiceSettings good(String settings) {
    assertThat(faults(service(settings))).isEmpty();
    SpeakerSettings config = Objects.requireNonNull(read(service(settings)).config());
    return config.services().getFirst();
  }
}
