package dev.starling.speaker.compat;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.core.Cast;
import dev.starling.core.Plan;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Claim;
import dev.starling.kube.accept.rules.Accepted;
import dev.starling.kube.accept.rules.AcceptedCodec;
import dev.starling.kube.accept.rules.Configuration;
import dev.starling.kube.assign.json.Bodies;
import dev.starling.kube.assign.json.ClaimReader;
import dev.starling.kube.egress.json.EgressReaders;
import dev.starling.kube.egress.rules.SourcePorts;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.plan.egress.PortRange;
import dev.starling.kube.watch.cache.BgpCache;
import dev.starling.kube.watch.cache.KubeCache;
import dev.starling.membership.KeyFile;
import dev.starling.membership.KeyStretching;
import dev.starling.speaker.serve.control.Control;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * A file of each stored format, as the releases write it. Settings are in {@link
 * SettingsSurfaceTest}.
 */
@Tag("timed")
class StoredFilesTest {
  @Test
  void theKeyFileGivesTheSameKeys() {
    KeyFile file = KeyFile.parse(Baseline.text("files/keys"));
    assertThat(file.faults()).isEmpty();
    KeyStretching stretching = new KeyStretching("starling");
    List<String> ids =
        file.keys().stream().map(key -> stretching.ring(List.of(key)).newest().name()).toList();
    Baseline.assertKept("key-file.txt", Lines.values("keyId", ids));
  }

  @ParameterizedTest
  @ValueSource(strings = {"9227522f", "27105c41"})
  void theFileOfKeygenHasOneKey(String release) {
    KeyFile file = KeyFile.parse(Baseline.text("files/" + release + "/keys"));

    assertThat(file.faults()).isEmpty();
    assertThat(file.keys()).hasSize(1);
  }

  @Test
  void theCacheFileGivesTheSameSnapshot(@TempDir Path folder) throws IOException {
    KubeCache.Found found = KubeCache.load(Baseline.copy("cache", folder));
    if (!(found instanceof KubeCache.Found.Good good)) {
      throw new AssertionError("the baseline's cache file does not open: " + found);
    }
    Baseline.assertKept("cache-file.txt", Lines.values("cache", good.snapshot()));
  }

  @Test
  void theCacheFileForBgpOpensInFormat1(@TempDir Path folder) throws IOException {
    Baseline.copy("cache.bgp", folder);
    try (var cache = new BgpCache(folder.resolve("cache"), 0)) {
      assertThat(cache.load().of(BgpKind.PEER).getFirst().spec())
          .containsEntry("myASN", 65_001L)
          .containsEntry("holdTime", "1m30s");
    }
  }

  /** The files lose no value, and the last release reads them after a rollback. */
  @ParameterizedTest
  @ValueSource(strings = {"", "67440cb8/", "9227522f/", "27105c41/"})
  void bothCachesAreWrittenInTheSameFormat(String release, @TempDir Path old, @TempDir Path folder)
      throws IOException {
    Path stored = Baseline.copy(release + "cache", old);
    Baseline.copy(release + "cache.bgp", old);
    try (var cache = new KubeCache(folder.resolve("cache"), 0);
        var bgp = new BgpCache(folder.resolve("cache"), 0);
        var storedBgp = new BgpCache(stored, 0)) {
      cache.offer(((KubeCache.Found.Good) KubeCache.load(stored)).snapshot());
      bgp.offer(storedBgp.load());
      for (String name : List.of("cache", "cache.bgp")) {
        await().atMost(LoopbackSpeaker.DEADLINE).until(() -> Files.exists(folder.resolve(name)));
        assertThat(formatAndValues(folder.resolve(name)))
            .containsAll(formatAndValues(old.resolve(name)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"67440cb8", "9227522f"})
  void theAcceptedConfigurationOpensInFormat1(String release) throws IOException {
    String stored = Baseline.text("files/" + release + "/accepted");
    Configuration accepted = AcceptedCodec.read(stored).configuration();

    assertThat(accepted.objects().keySet())
        .extracting(key -> key.kind() + " " + key.name())
        .containsExactlyInAnyOrder(
            "IPAddressPool pool", "L2Advertisement all", "BGPPeer tor", "pool own");
    assertThat(AcceptedCodec.read(AcceptedCodec.write(AcceptedCodec.read(stored))))
        .isEqualTo(AcceptedCodec.read(stored));
  }

  @Test
  void theAcceptedConfigurationOpensInFormat2() throws IOException {
    String stored = Baseline.text("files/9227522f/accepted-compressed");
    Accepted accepted = AcceptedCodec.read(stored);

    assertThat(stored).startsWith("starling-accepted 2\n");
    assertThat(accepted.configuration().pools())
        .hasSize(1_501)
        .filteredOn(pool -> pool.name().equals("pool-1499"))
        .flatExtracting(AddressPool::addresses)
        .containsExactly("2001:db8:1:1499::/64");
    assertThat(accepted.configuration().addressesOf("own")).containsExactly("203.0.113.0/28");
    assertThat(AcceptedCodec.read(AcceptedCodec.write(accepted))).isEqualTo(accepted);
  }

  @ParameterizedTest
  @ValueSource(strings = {"9227522f/accepted", "9227522f/accepted-compressed", "27105c41/accepted"})
  void aKeptIpOpensWithItsPool(String name) throws IOException {
    Accepted accepted = AcceptedCodec.read(Baseline.text("files/" + name));
    Accepted.Kept kept = requireNonNull(accepted.kept().get("uid-web"));

    assertThat(kept.ips()).containsExactly(ServiceIp.of("198.51.100.1"));
    assertThat(kept.pool().name()).isEqualTo("gone");
    assertThat(kept.pool().inSettings()).isTrue();
    assertThat(kept.pool().pool().addresses()).containsExactly("198.51.100.0/28");
    assertThat(kept.pool().layer2().getFirst().interfaces()).containsExactly("eth1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "9227522f/", "27105c41/"})
  void aClaimIsReadAndWrittenInFormat1(String release) throws IOException {
    String stored = Baseline.text("files/" + release + "claim.json");
    try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), stored)) {
      json.nextToken();
      Claim claim = requireNonNull(requireNonNull(new ClaimReader().read(json)).kept());
      Baseline.assertKept(
          "claim.txt", Lines.jsonValues(Bodies.newClaim(claim.ip(), claim.holders())));
    }
  }

  @Test
  void anIpThatHasYieldedOpensWithTheOtherMachine() throws IOException {
    Accepted accepted = AcceptedCodec.read(Baseline.text("files/27105c41/accepted"));

    assertThat(accepted.yielded())
        .isEqualTo(Map.of(ServiceIp.of("198.51.100.1"), "02:00:00:00:00:09"));
  }

  @Test
  void theSourcePortsAreReadAndWrittenInFormat1() {
    String stored = Baseline.text("files/27105c41/source-ports");
    SourcePorts ports = SourcePorts.parse(stored);

    assertThat(ports.of("n1")).containsExactly(new PortRange(49_152, 65_535));
    assertThat(ports.of("n2"))
        .containsExactly(new PortRange(32_768, 40_959), new PortRange(1_024, 2_047));
    assertThat(ports.text()).isEqualTo(stored);
    assertThat(EgressReaders.PORTS_ANNOTATION).isEqualTo("starling.dev/ports");
  }

  @Test
  void theDrainFileKeepsTheNodeDrained(@TempDir Path folder) throws IOException {
    Baseline.copy("drain-shop", folder);
    InetAddress bind = InetAddress.getLoopbackAddress();
    List<String> reasons = new ArrayList<>();
    try (var control =
        new Control(
            Map.of("STARLING_STATE_DIR", folder.toString()),
            new Control.Identity("n1", "shop", new InetSocketAddress(bind, 1)),
            change -> reasons.add(change.plan().drain()))) {
      control.post(
          Cast.planChanged(
              new Plan(Examples.set("n1"), List.of(), ""),
              new LinkPolicy("n1", bind, new LinkPolicy.BindLink(), List.of(), Set.of(), false),
              /* asked= */ true));
    }
    assertThat(reasons).containsExactly("starling drain");
  }

  private static List<String> formatAndValues(Path cache) throws IOException {
    String[] parts = Files.readString(cache).split("\n", 2);
    List<String> lines = new ArrayList<>(Lines.jsonValues(parts[1]));
    lines.add(parts[0].replaceFirst(" [0-9a-f]{64} [0-9]+$", " DIGEST LENGTH"));
    return lines;
  }
}
