package dev.starling.speaker.serve.control;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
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
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files that a speaker of release 0.3 has left in its state folder. */
class StoredStateTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.80");
  private static final ServiceIp IPV6 = ServiceIp.of("2001:db8::80");
  private static final ServiceIp PEER = ServiceIp.of("192.0.2.2");

  @TempDir Path folder;

  @Test
  void theRestartFileOpens() throws IOException {
    copy("restart-shop");
    RestartState state = requireNonNull(new RestartFile(folder, "shop", boot()).take());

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

  @Test
  void theRingFileOpens() throws IOException {
    copy("ring-shop");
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

  @Test
  void theStateFileOpens() throws IOException {
    copy("states-shop");
    var states = new StateFile(folder, "shop", boot());

    assertThat(states.get("web")).isEqualTo(HostState.OWNER);
    assertThat(states.get("db")).isEqualTo(HostState.FAULTY);
  }

  @Test
  void theDrainFileCounts() throws IOException {
    copy("drain-shop");

    assertThat(new DrainFile(folder, "shop").exists()).isTrue();
  }

  private Path boot() throws IOException {
    return Files.writeString(folder.resolve("boot"), "first\n");
  }

  private void copy(String name) throws IOException {
    String resource = "/dev/starling/speaker/compat/files/67440cb8/" + name;
    try (InputStream in = getClass().getResourceAsStream(resource)) {
      Files.copy(requireNonNull(in, resource), folder.resolve(name));
    }
  }
}
