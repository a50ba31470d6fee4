package dev.starling.speaker.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.KeyFile;
import dev.starling.membership.KeyStretching;
import dev.starling.speaker.kube.KubeCache;
import dev.starling.speaker.kube.model.bgp.BgpKind;
import dev.starling.speaker.kube.model.bgp.SpecValue;
import dev.starling.speaker.kube.store.BgpCache;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The baseline wrote these files: the keys with {@code keygen}, the cache as a running speaker. */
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
      assertThat(cache.load().of(BgpKind.PEER).getFirst().spec().byName())
          .containsEntry("myASN", new SpecValue.Whole(65_001))
          .containsEntry("holdTime", new SpecValue.Text("1m30s"));
    }
  }
}
