package dev.starling.speaker.serve.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.starling.core.Cast;
import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.core.RestartState;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.problems.Problem;
import dev.starling.status.control.ControlClient;
import dev.starling.status.control.ControlReply;
import dev.starling.status.control.ControlRequest;
import dev.starling.status.control.Lines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("timed")
class ControlTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final List<String> reasons = new CopyOnWriteArrayList<>();
  private final List<Control> started = new ArrayList<>();
  @TempDir private Path root;

  @AfterEach
  void close() {
    started.forEach(Control::close);
    started.forEach(Control::closeFiles);
  }

  @Test
  void aDrainIsIdempotentAndJoinsTheReasonOfEachPlan() throws IOException {
    Control control = start("a");
    control.post(plan(""));
    send(ControlRequest.DRAIN);
    send(ControlRequest.DRAIN);
    control.post(plan("drain: true"));
    send(ControlRequest.UNDRAIN);
    send(ControlRequest.UNDRAIN);
    assertThat(reasons)
        .containsExactly("", "starling drain", "drain: true, starling drain", "drain: true");
  }

  @Test
  void aStoredDrainAppliesToTheFirstPlanOfItsClusterOnly() throws IOException {
    Control first = start("a/b");
    send(ControlRequest.DRAIN);
    first.close();
    assertThat(socket()).doesNotExist();
    assertThat(root.resolve("state/drain-a%2Fb")).content().startsWith("version: 1\nsince: ");
    start("a/b").post(plan(""));
    start("other").post(plan(""));
    assertThat(reasons).containsExactly("starling drain", "");
  }

  @Test
  void aStoredDrainCountsWhateverItHoldsAndWithoutASocket() throws IOException {
    Files.write(root.resolve("drain-a"), new byte[] {-1, 0});
    start("a", Map.of(Control.STATE_VARIABLE, root.toString())).post(plan(""));
    assertThat(reasons).containsExactly("starling drain");
  }

  @Test
  void withoutAStateFolderTheDrainIsStoredBesideTheSocket() throws IOException {
    start("a", Map.of(ControlRequest.FOLDER_VARIABLE, root.resolve("run").toString()));
    send(ControlRequest.DRAIN);
    assertThat(root.resolve("run/drain-a")).exists();
  }

  @Test
  void aDrainThatCannotBeStoredIsMadeAndStoredLater() throws IOException {
    Files.createFile(root.resolve("state"));
    Control control = start("a");
    control.post(plan(""));

    ControlReply reply = send(ControlRequest.DRAIN);
    assertThat(reply.error()).isEmpty();
    assertThat(reply.unstored()).contains("is not a folder");
    assertThat(reasons).containsExactly("", "starling drain");
    assertThat(control.storedFiles().problems())
        .extracting(Problem::cause)
        .containsExactly("state_not_stored");

    Files.delete(root.resolve("state"));
    await().until(() -> control.storedFiles().problems().isEmpty());
    assertThat(root.resolve("state/drain-a")).exists();
  }

  @Test
  void anUndrainThatCannotBeStoredIsMade() throws IOException {
    Files.createDirectories(root.resolve("state/drain-a/not-empty"));
    start("a").post(plan(""));

    assertThat(send(ControlRequest.UNDRAIN).unstored()).contains("drain-a");
    assertThat(reasons).containsExactly("starling drain", "");
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aHungWriteDelaysNeitherADrainNorTheStop() throws IOException, InterruptedException {
    // A write to a named pipe hangs until a reader comes.
    Path pipe = Files.createDirectories(root.resolve("state")).resolve("restart-a");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Control control = start("a");
    control.post(plan(""));

    control.save(new RestartState(1, List.of(), Map.of(), List.of()));
    send(ControlRequest.DRAIN);
    control.closeFiles();

    assertThat(reasons).containsExactly("", "starling drain");
    await()
        .until(() -> control.storedFiles().problems().toString().contains("the disk is too slow"));
    try (var reader = Files.newBufferedReader(pipe)) {
      assertThat(reader.readLine()).startsWith("{\"version\":1");
    }
  }

  @Test
  void theRepliesKeepTheirBytes() throws IOException {
    start("a");
    assertThat(exchange("identify\n"))
        .isEqualTo(
"""
{"node":"n1","cluster":"a","httpAddress":"%s","httpPort":1}
"""
                .formatted(LOOPBACK.getHostAddress()));
    assertThat(exchange("x\n"))
        .isEqualTo("{\"error\":\"the speaker does not know this request\"}\n");
  }

  @Test
  void aSecondSpeakerLeavesTheSocketToTheFirst() throws IOException {
    start("first");
    start("second").close();
    assertThat(Objects.requireNonNull(send(ControlRequest.IDENTIFY).speaker()).cluster())
        .isEqualTo("first");
  }

  @Test
  void theSocketOfAKilledSpeakerIsReplacedByAPrivateOne() throws IOException {
    start("a").close();
    try (var stale = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      stale.bind(UnixDomainSocketAddress.of(socket()));
    }
    start("a");
    assertThat(Objects.requireNonNull(send(ControlRequest.IDENTIFY).speaker()).node())
        .isEqualTo("n1");
    assertThat(mode(root.resolve("run"))).isEqualTo("rwx------");
    assertThat(mode(socket())).isEqualTo("rw-------");
  }

  @Test
  void anUnusableFolderCostsOnlyTheSocket() throws IOException {
    Path open = Files.createDirectory(root.resolve("open"));
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxr-xr-x"));
    assertThatThrownBy(() -> ControlSocket.bind(open)).hasMessageContaining("mode 0700");
    Path file = Files.createFile(root.resolve("file"));
    for (Path folder : List.of(open, file, file.resolve("below"), root.resolve("x".repeat(200)))) {
      start("a", Map.of(ControlRequest.FOLDER_VARIABLE, folder.toString())).post(plan(""));
      assertThat(Files.exists(folder.resolve(ControlRequest.SOCKET_NAME))).isFalse();
    }
    assertThat(reasons).containsExactly("", "", "", "");
  }

  @Test
  void badAndSilentClientsChangeNothingAndBlockNoOther() throws IOException {
    start("a").post(plan(""));
    String tooLong = "d".repeat(ControlRequest.MAX_BYTES + 1);
    for (String bad : List.of("\n", "DRAIN\n", "drain \n", "drain\ndrain\n", tooLong)) {
      assertThat(exchange(bad)).contains("does not know this request");
    }
    try (var silent = SocketChannel.open(UnixDomainSocketAddress.of(socket()))) {
      Lines.write(silent, "drain".getBytes(UTF_8), Duration.ofSeconds(1));
      assertThat(Objects.requireNonNull(send(ControlRequest.IDENTIFY).speaker()).node())
          .isEqualTo("n1");
    }
    assertThat(reasons).containsExactly("");
  }

  private Control start(String cluster) {
    return start(
        cluster,
        Map.of(
            ControlRequest.FOLDER_VARIABLE, root.resolve("run").toString(),
            Control.STATE_VARIABLE, root.resolve("state").toString()));
  }

  private Control start(String cluster, Map<String, String> environment) {
    var self = new Control.Identity("n1", cluster, new InetSocketAddress(LOOPBACK, 1));
    var control = new Control(environment, self, change -> reasons.add(change.plan().drain()));
    started.add(control);
    control.listen((_, _) -> List.of());
    return control;
  }

  private String exchange(String line) throws IOException {
    try (var client = SocketChannel.open(UnixDomainSocketAddress.of(socket()))) {
      Lines.write(client, line.getBytes(UTF_8), Duration.ofSeconds(1));
      return new String(Lines.read(client, 999, Duration.ofSeconds(10)), UTF_8);
    }
  }

  private Path socket() {
    return root.resolve("run").resolve(ControlRequest.SOCKET_NAME);
  }

  private ControlReply send(ControlRequest request) throws IOException {
    return ControlClient.send(socket(), request);
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  private static Event.PlanChanged plan(String drain) {
    return Cast.planChanged(
        new Plan(new TreeSet<>(Set.of("n1")), List.of(), drain),
        new LinkPolicy("n1", LOOPBACK, new LinkPolicy.BindLink(), List.of(), Set.of(), false),
        /* asked= */ true);
  }
}
