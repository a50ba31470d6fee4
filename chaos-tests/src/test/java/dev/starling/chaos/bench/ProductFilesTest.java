package dev.starling.chaos.bench;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What the shell files do, with an {@code ip} that only takes note. */
@Tag("timed")
class ProductFilesTest {
  private static final Path HOME = Path.of("..").toAbsolutePath().normalize();
  private static final Plan PLAN = Plan.of(3);

  @TempDir private Path folder;
  private String serviceIp = PLAN.ipv4();
  private Bed.Purpose purpose = Bed.Purpose.PLAIN;

  static List<Product> products() {
    return Product.all(HOME);
  }

  @BeforeEach
  void putTheNoteTakerInPlace() throws IOException {
    Path ip = folder.resolve("ip");
    Files.writeString(ip, "#!/bin/sh\necho \"$@\" >>" + folder.resolve("ip.calls") + "\n");
    Files.setPosixFilePermissions(ip, PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void starlingIsTheFirstAndTheOthersFollowByName() {
    assertThat(products())
        .extracting(Product::name)
        .containsExactly(
            "starling",
            "keepalived-100ms",
            "keepalived-10ms",
            "keepalived-1s",
            "metallb",
            "metallb-fast",
            "starling-baseline",
            "starling-fast",
            "starling-fast-baseline",
            "starling-kubernetes",
            "starling-kubernetes-baseline",
            "starling-kubernetes-fast",
            "starling-package");
  }

  @Test
  void whoeverNeedsMoreThanItsNodesIsMeasuredOnlyIfNamed() {
    assertThat(Product.usual(HOME))
        .extracting(Product::name)
        .containsExactly(
            "starling",
            "keepalived-100ms",
            "keepalived-10ms",
            "keepalived-1s",
            "starling-fast",
            "starling-package");
  }

  @Test
  void anUnknownProductIsToldWithThoseThatThereAre() {
    assertThatThrownBy(() -> Product.of(HOME, "carp"))
        .isInstanceOf(LabException.class)
        .hasMessageContaining("no product carp")
        .hasMessageContaining("keepalived-1s");
  }

  @ParameterizedTest
  @MethodSource("products")
  void everyFileRefusesWhatItDoesNotKnow(Product product) {
    assertThatThrownBy(() -> run(product, site(product, "n1").environment(), "dance"))
        .isInstanceOf(LabException.class)
        .hasMessageContaining("exit code 2")
        .hasMessageContaining("needs | version | prepare | start | ready | pids | beside | extras");
  }

  @ParameterizedTest
  @MethodSource("products")
  void everyFileListsTheProcessesOfTheNamespace(Product product) throws IOException {
    Site site = site(product, "n1");
    run(product, site.environment(), "pids");

    assertThat(ipCalls()).containsExactly("netns pids none-n1");
  }

  @Test
  void starlingIsToldItsPeersAndHasTheServiceIpOnTheLoopback() throws IOException {
    Product starling = Product.of(HOME, "starling");
    Site site = site(starling, "n2");
    run(starling, site.environment(), "prepare");

    assertThat(ipCalls()).containsExactly("addr replace 10.77.0.128/32 dev lo");
    assertThat(folder.resolve("key")).isNotEmptyFile();
    assertThat(folder.resolve("n2/starling.yaml"))
        .hasContent(
            """
            node: n2
            bind: 10.77.0.2
            keyFile: %s/key
            peers:
              - {name: n1, address: 10.77.0.1}
              - {name: n3, address: 10.77.0.3}
            services:
              - name: web
                ips: [10.77.0.128]
                interfaces: [eth0]
            witness: [10.77.0.250]
            """
                .formatted(folder));
  }

  @ParameterizedTest
  @CsvSource({
    "starling, starling.yaml, 'checks: [{tcp: 7780}]'",
    "keepalived-100ms, keepalived.conf, track_script",
    "keepalived-1s, keepalived.conf, /dev/tcp/127.0.0.1/7780"
  })
  void aProductChecksTheApplicationOnlyForThatFault(String name, String file, String text) {
    Product product = Product.of(HOME, name);
    assertThat(product.hasChecks(HOME)).isTrue();
    run(product, site(product, "n1").environment(), "prepare");
    assertThat(folder.resolve("n1").resolve(file)).content().doesNotContain(text);
    purpose = Bed.Purpose.CHECKS;
    run(product, site(product, "n1").environment(), "prepare");
    assertThat(folder.resolve("n1").resolve(file)).content().contains(text);
  }

  @ParameterizedTest
  @CsvSource({"starling-package", "starling-kubernetes"})
  void theLastReleaseGetsTheSettingsOfThisBuild(String name) throws IOException {
    Product product = Product.of(HOME, name);
    Product baseline = Product.of(HOME, requireNonNull(Ratios.BASELINES.get(name)));
    Path file = folder.resolve("n1/starling.yaml");
    run(product, site(product, "n1").environment(), "prepare");
    String settings = Files.readString(file);
    Files.delete(file);
    run(baseline, site(baseline, "n1").environment(), "prepare");

    assertThat(file).hasContent(settings);
  }

  @ParameterizedTest
  @CsvSource({"starling-package, 10.77.0.128, 32", "starling-fast, fd77::80, 128"})
  void thePublishedStarlingAddsTheAddressItselfAndKeepsConnections(
      String name, String ip, int length) throws IOException {
    Product product = Product.of(HOME, name);
    serviceIp = ip;
    run(product, site(product, "n1").environment(), "prepare");

    assertThat(ipCalls()).startsWith("addr del %s/%s dev lo".formatted(ip, length));
    assertThat(folder.resolve("n1/starling.yaml")).content().contains("connections: {drain: 5m}");
  }

  @Test
  void allNodesOfStarlingShareOneKey() throws IOException {
    Product starling = Product.of(HOME, "starling");
    run(starling, site(starling, "n1").environment(), "prepare");
    String key = Files.readString(folder.resolve("key"));
    run(starling, site(starling, "n2").environment(), "prepare");

    assertThat(folder.resolve("key")).hasContent(key);
  }

  @Test
  void keepalivedPutsTheServiceIpOnTheCardItselfAndPrefersTheFirstChoice() throws IOException {
    Product keepalived = Product.of(HOME, "keepalived-100ms");
    Site site = site(keepalived, PLAN.firstOwner());
    run(keepalived, site.environment(), "prepare");

    assertThat(ipCalls())
        .containsExactly("addr del 10.77.0.128/32 dev lo", "addr del 10.77.0.128/32 dev eth0");
    assertThat(folder.resolve(PLAN.firstOwner()).resolve("keepalived.conf"))
        .hasContent(
            """
            global_defs {
              router_id %s
              vrrp_version 3
            }
            vrrp_instance web {
              interface eth0
              virtual_router_id 77
              priority 250
              advert_int 0.1
              virtual_ipaddress {
                10.77.0.128/32 dev eth0
              }
            }
            """
                .formatted(PLAN.firstOwner()));
  }

  @Test
  void keepalivedsPrioritiesFallWithTheRankAndItsIntervalIsThatOfTheFile() throws IOException {
    Product keepalived = Product.of(HOME, "keepalived-1s");
    Site site = site(keepalived, PLAN.nextOwner());
    run(keepalived, site.environment(), "prepare");

    assertThat(folder.resolve(PLAN.nextOwner()).resolve("keepalived.conf"))
        .content()
        .contains("  priority 220\n", "  advert_int 1\n");
  }

  @Test
  void theHeadlineNamesProductsThatExistAndTwoOfThemAreSlow() {
    assertThat(Headline.PRODUCTS)
        .filteredOn(name -> Product.of(HOME, name).isSlow(HOME))
        .containsExactly("metallb", "keepalived-1s");
  }

  private Site site(Product product, String node) {
    return new Site(
        product, HOME, PLAN, serviceIp, node, new Namespace("none-" + node), folder, purpose);
  }

  private void run(Product product, Map<String, String> environment, String action) {
    List<String> words = new ArrayList<>(List.of("env"));
    environment.forEach((name, value) -> words.add(name + "=" + value));
    words.addAll(
        List.of(
            "PATH=" + folder + ":" + System.getenv("PATH"),
            "bash",
            product.script().toString(),
            action));
    Command.run(words);
  }

  private List<String> ipCalls() throws IOException {
    return Files.readAllLines(folder.resolve("ip.calls"));
  }
}
