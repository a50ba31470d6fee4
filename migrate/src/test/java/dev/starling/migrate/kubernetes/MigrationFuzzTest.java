package dev.starling.migrate.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.kube.client.json.JsonTree;
import java.nio.charset.StandardCharsets;

class MigrationFuzzTest {
  @FuzzTest
  void anyTextGivesValidYamlWithoutThePassword(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    String quoted = Trees.json(new JsonTree(text));
    assertThat(Trees.parse(quoted).text()).isEqualTo(text);
    assertThat(Example.load(quoted).text()).isEqualTo(text);
    // The length selects the field that gets the text.
    Example example =
        switch (bytes.length % 3) {
          case 0 -> Example.of("kube-vip").with("10.77.0.208/29", quoted);
          case 1 -> Example.of("cilium").with("\"65001:7\"", quoted);
          default -> Example.of("kube-vip-bgp").with(":false\"", ":false," + quoted.substring(1));
        };
    Migration migration = example.migrate();
    assertThat(Example.load(migration.values()).items("pools")).isNotEmpty();
    assertThat(migration.outcomes()).noneMatch(it -> it.kind() == ServiceOutcome.Kind.CHANGED);
    if (!text.contains("md5")) {
      assertThat(migration.toString()).doesNotContain("lab-md5");
    }
  }
}
