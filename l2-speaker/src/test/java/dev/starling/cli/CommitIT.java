package dev.starling.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** bin/lib/commit, in a small repository of its own. */
class CommitIT {
  @TempDir private Path folder;
  private String commit = "";

  @BeforeEach
  void commitTheScript() throws IOException, InterruptedException {
    Path script = Files.createDirectories(folder.resolve("bin/lib")).resolve("commit");
    Files.copy(Path.of("../bin/lib/commit"), script, StandardCopyOption.COPY_ATTRIBUTES);
    // A source archive has the placeholder filled in.
    Files.writeString(
        script, Files.readString(script).replaceFirst("'[0-9a-f]{40}'", "'\\$Format:%H\\$'"));
    Files.copy(Path.of("../.gitattributes"), folder.resolve(".gitattributes"));
    shell("git init -q && git add . && git -c user.name=t -c user.email=t@t commit -qm first");
    commit = shell("git rev-parse HEAD");
  }

  @Test
  void aCloneTellsItsCommitAndItsChanges() throws IOException, InterruptedException {
    assertThat(shell("bin/lib/commit")).isEqualTo(commit);
    assertThat(shell("echo >>.gitattributes && bin/lib/commit")).isEqualTo(commit + "-dirty");
  }

  @Test
  void anArchiveTellsTheSame() throws IOException, InterruptedException {
    assertThat(shell("git archive --prefix=a/ HEAD | tar x && rm -rf .git && a/bin/lib/commit"))
        .isEqualTo(commit);
  }

  @Test
  void aCopyInAnotherRepositoryIsUnknown() throws IOException, InterruptedException {
    assertThat(shell("mkdir copy && cp -r bin copy && copy/bin/lib/commit")).isEqualTo("unknown");
  }

  private String shell(String line) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", line).directory(folder.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
    Process process = builder.redirectErrorStream(true).start();
    assertThat(process.waitFor(Duration.ofSeconds(30))).isTrue();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.exitValue()).as(output).isZero();
    return output;
  }
}
