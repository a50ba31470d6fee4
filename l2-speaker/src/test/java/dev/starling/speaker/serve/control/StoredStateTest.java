package dev.starling.speaker.serve.control;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.RestartState;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.RingMemory;
import dev.starling.core.health.HostState;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that the speakers of each release have left in their state folder. */
class StoredStateTest {
  static final List<String> RELEASES = List.of("67440cb8", "9227522f", "27105c41");

  private static final ServiceIp IP = ServiceIp.of("192.0.2.80");
  private static final ServiceIp IPV6 = ServiceIp.of("2001:db8::80");
  private static final ServiceIp PEER = ServiceIp.of("192.0.2.2");

  @TempDir Path folder;

  @ParameterizedTest
  @FieldSource("RELEASES")
  void theRestartFileOpens(String release) throws IOException {
    copy(release, "restart-shop");
    RestartState state = requireNonNull(new RestartFile(folder, "shop", boot()).load());

    assertThat(state.endNanos()).isEqualTo(9_000_000_000L);
    assertThat(state.owned()).containsExactly(IP);
    assertThat(state.hashKeys()).isEqualTo(Map.of(IP, IPV6));
    RestartState.Peer peer = state.peers().getFirst();
    assertThat(peer.node()).isEqualTo("n2");
    assertThat(peer.endNanos()).isEqualTo(7_000_000_000L);
    assertThat(peer.macs()).containsExactly(new MacAddress(0x020000000002L));
    assertThat(peer.addresses()).isEqualTo(Map.of("eth0", PEER));
    assertThat(peer.owned()).containsExactly(IPV6);
    assertThat(peer.routes()).isEqualTo(Map.of(IPV6, 15));
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void theRingFileOpens(String release) throws IOException {
    copy(release, "ring-shop");
    RingMemory memory = new RingFile(folder, "shop", "n1", boot()).load();

    assertThat(memory.drainsSinceNanos()).isEqualTo(Map.of(IP, 5L));
    RingMemory.Holder holder = memory.holders().getFirst();
    assertThat(holder.node()).isEqualTo("n2");
    assertThat(holder.leftNanos()).isEqualTo(7);
    HolderReport report = requireNonNull(HolderReport.decode(holder.report()));
    assertThat(report.cards()).containsExactly(List.of(new LinkAddress(PEER, 24)));
    assertThat(report.draining()).containsExactly(HolderReport.key(IP));
    assertThat(report.rank(HolderReport.key(IP))).isEqualTo(2);
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void theStateFileOpens(String release) throws IOException {
    copy(release, "states-shop");
    var states = new StateFile(folder, "shop", boot());

    assertThat(states.get("web")).isEqualTo(HostState.OWNER);
    assertThat(states.get("db")).isEqualTo(HostState.FAULTY);
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void theDrainFileCounts(String release) throws IOException {
    copy(release, "drain-shop");

    assertThat(new DrainFile(folder, "shop").exists()).isTrue();
  }

  @Test
  void aPauseWithANameOpens() throws IOException {
    copy("27105c41", "pause-shop@apt");

    assertThat(new PauseFile(folder.resolve("pause-shop"), boot()).load())
        .containsExactly(new PauseFile.Pause("web", "apt", 8_000_000_000L, "2026-01-02T03:04:04Z"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"9227522f", "27105c41"})
  void thePauseFileOpens(String release) throws IOException {
    copy(release, "pause-shop");
    List<Event> posted = new ArrayList<>();

    new PauseSwitch("n1", new PauseFile(folder.resolve("pause-shop"), boot())).restore(posted::add);

    assertThat(posted)
        .containsExactly(new Event.Paused("db", 9_000_000_000L, "2026-01-02T03:04:05Z"));
  }

  private Path boot() throws IOException {
    return Files.writeString(folder.resolve("boot"), "first\n");
  }

  private void copy(String release, String name) throws IOException {
    String resource = "/dev/starling/speaker/compat/files/" + release + "/" + name;
    try (InputStream in = getClass().getResourceAsStream(resource)) {
      Files.copy(requireNonNull(in, resource), folder.resolve(name));
    }
  }
}
