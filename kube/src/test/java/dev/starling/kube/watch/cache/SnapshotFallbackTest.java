package dev.starling.kube.watch.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.SpeakerPod;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.watch.KindStatus.State;
import dev.starling.kube.watch.KubeStatus;
import dev.starling.kube.watch.cache.codec.SnapshotCodec;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFallbackTest {
  private static final Snapshot OLD = of("old");
  private static final Snapshot FRESH = of("fresh");

  private final List<Snapshot> handed = new ArrayList<>();
  private final List<SnapshotFallback> opened = new ArrayList<>();
  @TempDir private Path folder;

  /** A thread writes the file, and must end before JUnit deletes the folder. */
  @AfterEach
  void close() {
    opened.forEach(SnapshotFallback::close);
  }

  @Test
  void whatTheFileHoldsServesWhileTheApiServerIsSilent() throws IOException {
    SnapshotFallback known = known();
    assertThat(known.loadIfUnanswered(null)).isTrue();
    assertThat(handed).containsExactly(OLD);
    known.accept(FRESH);
    assertThat(handed).containsExactly(OLD, FRESH);
  }

  @Test
  void nothingOldIsHandedOnAfterAnythingNew() throws IOException {
    SnapshotFallback known = known();
    known.accept(FRESH);
    assertThat(known.serve(OLD)).isFalse();
    assertThat(known.loadIfUnanswered(null)).isTrue();
    assertThat(handed).containsExactly(FRESH);
  }

  @Test
  void aSlowAnswerIsWaitedForAndAnOutageAfterItIsNot() throws IOException {
    SnapshotFallback known = known();
    assertThat(known.loadIfUnanswered(status(State.WATCHING, null, State.STARTING, null)))
        .isFalse();
    assertThat(handed).isEmpty();
    assertThat(known.loadIfUnanswered(status(State.LOST, "reset", State.STARTING, "refused")))
        .isTrue();
    assertThat(handed).containsExactly(OLD);
  }

  @Test
  void whoTellsOfAKindIsAnswering() {
    assertThat(SnapshotFallback.isAnswering(null)).isFalse();
    assertThat(SnapshotFallback.isAnswering(status(State.STARTING, null))).isFalse();
    assertThat(SnapshotFallback.isAnswering(status(State.STARTING, "etcd is gone"))).isFalse();
    assertThat(SnapshotFallback.isAnswering(status(State.ABSENT, "404", State.STARTING, null)))
        .isTrue();
    assertThat(SnapshotFallback.isAnswering(status(State.ABSENT, "404", State.STARTING, "500")))
        .isFalse();
    assertThat(SnapshotFallback.isAnswering(status(State.WATCHING, null, State.STARTING, "429")))
        .isTrue();
  }

  @Test
  void withoutAFileThereIsNothingToWaitFor() {
    SnapshotFallback known = new SnapshotFallback(null, handed::add);
    assertThat(known.loadIfUnanswered(status(State.WATCHING, null))).isTrue();
    known.close();
    assertThat(handed).isEmpty();
  }

  private SnapshotFallback known() throws IOException {
    Path file = folder.resolve("last.json");
    try (OutputStream out = Files.newOutputStream(file)) {
      assertThat(SnapshotCodec.write(OLD, out, Integer.MAX_VALUE)).isTrue();
    }
    opened.add(new SnapshotFallback(file, handed::add));
    return opened.getLast();
  }

  /** One kind for each state and its error. */
  private static KubeStatus status(@Nullable Object... statesAndErrors) {
    List<KindStatus> kinds = new ArrayList<>();
    List<@Nullable Object> all = Arrays.asList(statesAndErrors);
    for (int i = 0; i < all.size(); i += 2) {
      State state = (State) all.get(i);
      String error = (String) all.get(i + 1);
      kinds.add(
          new KindStatus(
              "k" + i, state == null ? State.LOST : state, 0, 0, 0, 0, 0, 0, error, false));
    }
    return new KubeStatus(false, 0, kinds, new TreeMap<>());
  }

  private static Snapshot of(String pod) {
    return new Snapshot(
        new TreeMap<>(),
        List.of(),
        new TreeMap<>(),
        new TreeMap<>(Map.of(pod, new SpeakerPod(pod, null, null, "Running"))),
        null);
  }
}
