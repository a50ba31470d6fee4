package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportCommandTest {
  private static final Path SAMPLES = Path.of("src/test/resources/dev/starling/cli/keepalived");

  @TempDir Path folder;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    return new Starling(_ -> 0, _ -> null, "1")
        .run(new Console(new PrintWriter(out), new PrintWriter(err)), arguments);
  }

  @Test
  void theSettingsGoToTheOutputAndTheReportToTheErrors() throws IOException {
    assertThat(run("import", "keepalived", SAMPLES + "/pair.conf")).isZero();
    assertThat((out + "---\n" + err).replace(SAMPLES + "/", ""))
        .isEqualTo(Files.readString(SAMPLES.resolve("pair.txt")));
  }

  @Test
  void hostsGetTheirNamesAndTheirIncludes() throws IOException {
    Files.createDirectories(folder.resolve("conf.d/folder"));
    Files.copy(SAMPLES.resolve("pair.conf"), folder.resolve("conf.d/pair"));
    Path main = Files.writeString(folder.resolve("main"), "include /etc/keepalived/conf.d/*\n");
    assertThat(run("import", "keepalived", "lb2.example=" + main, "lb1.example=" + main)).isZero();
    assertThat(out.toString()).contains("prefer: [lb1.example, lb2.example]");
    assertThat(err.toString()).contains("conf.d/folder: it is a folder");
  }

  @Test
  void theRemainderGoesToAFolderAndReplacesNoInput() throws IOException {
    Path main = Files.copy(SAMPLES.resolve("pair.conf"), folder.resolve("lb1.ipvs.conf"));

    assertThat(run("import", "keepalived", "--remainder=" + folder, main.toString())).isOne();
    assertThat(run("import", "keepalived", "--remainder=" + main, main.toString())).isOne();
    assertThat(run("import", "keepalived", "--remainder", "a=" + main, "b=" + main)).isEqualTo(2);
    assertThat(err.toString())
        .contains("is one of the imported files", "it is not a folder", "needs a folder");
    assertThat(out.toString()).isEmpty();

    assertThat(run("import", "keepalived", "--remainder=" + folder + "/new", main.toString()))
        .isZero();
    assertThat(folder.resolve("new/lb2.ipvs.conf"))
        .content()
        .contains("router_id right", "real_server 192.0.2.21 80");
  }

  @Test
  void aCycleThroughALinkEnds() throws IOException {
    Files.createSymbolicLink(folder.resolve("again"), folder);
    Path main = Files.writeString(folder.resolve("main"), "include again/main\n");
    assertThat(run("import", "keepalived", main.toString())).isEqualTo(2);
    assertThat(err.toString()).contains("nested more than 16 deep");
  }

  @ParameterizedTest
  @CsvSource({
    "import, 2, give the format and the files",
    "import keepalived, 2, give the format and the files",
    "import a.conf b.conf, 2, give the format and the files",
    "import keepalived a=x a=y, 2, the host a is given twice",
    "import keepalived absent.conf, 1, cannot read absent.conf: no such file",
    "import keepalived /dev/null, 2, found no vrrp_instance"
  })
  void aFailurePrintsNoSettings(String arguments, int code, String message) {
    assertThat(run(arguments.split(" "))).isEqualTo(code);
    assertThat(out.toString()).isEmpty();
    assertThat(err.toString()).startsWith("starling import: " + message);
  }
}
