package dev.starling.status.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The output for two sample speakers, {@code hosts} and {@code kubernetes}. The daemon's tests
 * compare the JSON and the metrics, and the command line's tests read that JSON. {@code
 * -DupdateGolden=true} rewrites the files.
 */
public final class NodeGolden {

  private static final Path FOLDER = Path.of("../status/src/test/resources/node");

  private NodeGolden() {}

  public static String read(String name) throws IOException {
    return Files.readString(FOLDER.resolve(name));
  }

  public static void check(String name, String actual) throws IOException {
    if (Boolean.getBoolean("updateGolden")) {
      Files.writeString(FOLDER.resolve(name), actual);
    }
    assertThat(actual).as("%s; -DupdateGolden=true rewrites it", name).isEqualTo(read(name));
  }
}
