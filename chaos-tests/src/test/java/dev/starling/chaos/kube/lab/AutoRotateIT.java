package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Watch;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Speakers that replace the cluster's key by themselves when it has grown old. */
@Tag("long")
@Tag("kubernetes")
@Tag("security")
class AutoRotateIT extends SpeakersCase {
  private static final String ROTATED_AT = "starling.dev/rotated-at";

  /** The leader waits until nothing has changed for a minute. */
  private static final Duration ROTATION_LIMIT = Duration.ofMinutes(2);

  @Override
  String moreOf(String node) {
    return ", autoRotate: 10m";
  }

  @Test
  void anOldKeyIsReplacedByTheLeaderAndNobodyNotices() {
    plane
        .kubectl()
        .apply(plane.kubectl().kustomize(Needs.home().resolve("kustomize/overlays/auto-rotate")));
    String old = newestKey(owner).id();
    String secret = read("{.data.secretkey}");
    Instant before = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Watch watch = Watch.start(lab);
    String dayOld = ROTATED_AT + "=" + before.minus(Duration.ofDays(1));
    secret("annotate", "--overwrite", dayOld);

    awaitKey(ROTATION_LIMIT, old);
    assertThat(read("{.data.secretkey}")).isNotEqualTo(secret);
    assertThat(Instant.parse(read("{.metadata.annotations.starling\\.dev/rotated-at}")))
        .isAfterOrEqualTo(before);
    watch.noViewChange().nothingLost().onlyFrom(owner);
  }

  private String read(String path) {
    return secret("get", "--output=jsonpath=" + path);
  }

  private String secret(String verb, String... more) {
    List<String> words = new ArrayList<>(List.of(verb, "secret", "memberlist"));
    words.addAll(List.of(more));
    words.add("--namespace=" + Installation.NAMESPACE);
    return plane.kubectl().run(words, "");
  }
}
