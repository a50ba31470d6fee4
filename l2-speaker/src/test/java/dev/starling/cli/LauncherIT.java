package dev.starling.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** bin/starling, on the jars of this build. */
class LauncherIT {
  private static final Path LAUNCHER = Path.of("../bin/starling").toAbsolutePath().normalize();

  private final Map<String, String> environment = new TreeMap<>();

  @TempDir private Path folder;

  record Ran(int code, String out, String err) {}

  @Test
  void runsACommand() throws IOException, InterruptedException {
    assertThat(run(LAUNCHER, "owners", "--nodes", "node-a,node-b,node-c", "--ip", "10.0.0.2"))
        .isEqualTo(new Ran(0, "node-b\nnode-c\nnode-a\n", ""));
  }

  @Test
  void passesTheExitCodeOn() throws IOException, InterruptedException {
    Ran ran = run(LAUNCHER, "bogus");
    assertThat(ran.code()).isEqualTo(2);
    assertThat(ran.err()).startsWith("starling: unknown command 'bogus'");
  }

  @Test
  void failsIfTheKeyCannotBeWritten() throws IOException, InterruptedException {
    Ran ran = run(Path.of("/bin/sh"), "-c", "\"$0\" keygen >/dev/full", LAUNCHER.toString());
    assertThat(ran.code()).isEqualTo(1);
    assertThat(ran.err()).startsWith("starling keygen: cannot write the output");
  }

  @Test
  void opensAPathThatIsNotAsciiInTheLocaleC() throws IOException, InterruptedException {
    environment.put("LC_ALL", "C");
    Files.writeString(
        folder.resolve("s.yaml"), "bind: 127.0.0.1\noneNodeCluster: on\nkeyFile: clé\n");
    String script = "cd \"$1\" && \"$0\" keygen >$'cl\\xc3\\xa9' && \"$0\" check s.yaml; rm cl*";
    Ran ran = run(Path.of("/bin/bash"), "-c", script, LAUNCHER.toString(), folder.toString());
    assertThat(ran.out()).as(ran.err()).startsWith("s.yaml: good");
  }

  @Test
  void theVersionNamesTheCommit() throws IOException, InterruptedException {
    assertThat(run(LAUNCHER, "--version").out())
        .doesNotContain("SNAPSHOT")
        .matches("starling [0-9]\\S+\ncommit ([0-9a-f]{40,}(-dirty)?|unknown)\n");
  }

  @Test
  void isFoundThroughALink() throws IOException, InterruptedException {
    Path link = Files.createSymbolicLink(folder.resolve("starling"), LAUNCHER);
    assertThat(run(link, "keygen").out()).hasSize(44);
  }

  @Test
  void thePluginIsFoundThroughALink() throws IOException, InterruptedException {
    String name = "kubectl-starling";
    Path link = Files.createSymbolicLink(folder.resolve(name), LAUNCHER.resolveSibling(name));
    assertThat(run(link, "--help").out()).contains("Usage: kubectl starling");
  }

  @Test
  void saysHowToMakeMissingJars() throws IOException, InterruptedException {
    Path copy = Files.createDirectories(folder.resolve("bin")).resolve("starling");
    Files.copy(LAUNCHER, copy);
    assertThat(copy.toFile().setExecutable(true)).isTrue();
    Ran ran = run(copy, "keygen");
    assertThat(ran.code()).isEqualTo(1);
    assertThat(ran.err()).contains("no jars in ").contains("; run bin/build first");
  }

  @Test
  void leavesACacheOfAnotherBuildUnusedWithoutAWord() throws IOException, InterruptedException {
    Path copy = installWith("starling.aot");
    assertThat(run(copy, "owners", "--nodes", "n1", "--ip", "10.0.0.1"))
        .isEqualTo(new Ran(0, "n1\n", ""));
  }

  @ParameterizedTest
  @CsvSource({
    "'kubernetes: {}', starling-kubernetes.aot",
    "'# kubernetes: {}', starling.aot",
  })
  void onlyASpeakerInKubernetesModeGetsTheCacheOfItsClasses(String line, String cache)
      throws IOException, InterruptedException {
    Path copy = installWith("starling.aot", "starling-kubernetes.aot");
    Path config = Files.writeString(folder.resolve("s.yaml"), "node: n1\n" + line + "\n");
    environment.put("STARLING_JAVA_OPTS", "-XX:+PrintCommandLineFlags -version");

    assertThat(run(copy, "speaker", "--config", config.toString()).out()).contains("/" + cache);
  }

  @ParameterizedTest
  @CsvSource({"speaker, starling.aot", "owns, starling-commands.aot"})
  void aCommandGetsTheSmallCache(String command, String cache)
      throws IOException, InterruptedException {
    Path copy = installWith("starling.aot", "starling-commands.aot");
    environment.put("STARLING_JAVA_OPTS", "-XX:+PrintCommandLineFlags -version");

    assertThat(run(copy, command).out()).contains("/" + cache);
  }

  /** Returns a launcher in a folder that has the jars, and caches that no JVM can use. */
  private Path installWith(String... caches) throws IOException {
    Files.createSymbolicLink(
        folder.resolve("lib"), Path.of("target/starling/lib").toAbsolutePath());
    Path copy = Files.createDirectories(folder.resolve("bin")).resolve("starling");
    Files.copy(LAUNCHER, copy);
    assertThat(copy.toFile().setExecutable(true)).isTrue();
    for (String cache : caches) {
      Files.writeString(folder.resolve(cache), "not a cache");
    }
    return copy;
  }

  /** Or the AOT cache, made for one class path, would be of no use there. */
  @Test
  void theClassPathIsTheSameWhereALanguageSortsOtherwise()
      throws IOException, InterruptedException {
    // 'z' before 'j' before 'a'.
    Files.writeString(
        folder.resolve("rules"),
        "LC_COLLATE\norder_start forward\n<U007A>\n<U006A>\n<U0061>\norder_end\nEND LC_COLLATE\n");
    Process localedef =
        new ProcessBuilder("localedef", "-c", "-i", "rules", "-f", "ANSI_X3.4-1968", "./backwards")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("warnings").toFile())
            .start();
    assertThat(localedef.waitFor(Duration.ofSeconds(30))).isTrue();
    environment.put("STARLING_JAVA_OPTS", "-XshowSettings:properties");
    String[] command = {"owners", "--nodes", "n1", "--ip", "10.0.0.1"};
    Ran plain = run(LAUNCHER, command);

    environment.put("LOCPATH", folder.toString());
    environment.put("LC_COLLATE", "backwards");

    assertThat(plain.err()).contains("java.class.path");
    assertThat(run(LAUNCHER, command)).isEqualTo(plain);
  }

  @Test
  void nothingHasToBeUnpackedWhereAHostMayLetNothingRun() throws IOException, InterruptedException {
    environment.put("STARLING_JAVA_OPTS", "-XshowSettings:properties");
    String properties = run(LAUNCHER, "owners", "--nodes", "n1", "--ip", "10.0.0.1").err();
    assertThat(properties).containsPattern("jna.boot.library.path = .*/native/linux-");
  }

  /** What it takes the rest lacks, where a speaker keeps what it knows. */
  @ParameterizedTest
  @ValueSource(strings = {"24m", "65536k", "1g"})
  void theNurseryIsAQuarterOfAnyHeapAtMost(String heap) throws IOException, InterruptedException {
    environment.put("STARLING_HEAP", heap);
    environment.put("STARLING_JAVA_OPTS", "-XX:+PrintFlagsFinal");
    String flags = run(LAUNCHER, "owners", "--nodes", "n1", "--ip", "10.0.0.1").out();
    assertThat(flag(flags, "MaxNewSize")).isBetween(1L, flag(flags, "MaxHeapSize") / 4);
  }

  @Test
  void theJvmKeepsNoCountersOnADisk() throws IOException, InterruptedException {
    environment.put("STARLING_JAVA_OPTS", "-XX:+PrintFlagsFinal -version");
    assertThat(run(LAUNCHER, "speaker").out()).containsPattern(" UsePerfData += false ");
  }

  /** Otherwise their figures would not hold for the packages, which run the plain launcher. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "chaos-tests/bench/starling.sh",
        "bin/lib/image-command",
        "chaos-tests/src/main/java/dev/starling/chaos/nodes/Speaker.java",
        "packaging/starling.service"
      })
  void nothingElseTunesTheJvmOfASpeaker(String file) throws IOException {
    // The image is read-only, and these two options only keep the JVM from creating files.
    String text =
        Files.readString(Path.of("..", file))
            .replace("-XX:+ErrorFileToStderr -XX:+DisableAttachMechanism", "")
            // The entry point does not read this file, which is for the commands.
            .replaceFirst("(?s)\\{[^{]*\\} >\"\\$base/shebang.args\"", "");
    assertThat(text).doesNotContainPattern("-X(X:|m[nsx]|ss)");
  }

  private static long flag(String flags, String name) {
    return flags
        .lines()
        .map(line -> line.strip().split("\\s+"))
        .filter(words -> words.length > 3 && words[1].equals(name))
        .mapToLong(words -> Long.parseLong(words[3]))
        .findFirst()
        .orElseThrow();
  }

  @Test
  @SuppressWarnings("try") // closes the socket early
  void javaTakesItsPlace() throws IOException, InterruptedException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      Process process = start(LAUNCHER, "status", "-a", "127.0.0.1:" + silent.getLocalPort());
      try {
        silent.setSoTimeout(30_000);
        Socket asked = silent.accept();
        assertThat(process.info().command())
            .hasValueSatisfying(c -> assertThat(c).endsWith("/java"));
        // Otherwise the client would connect again, and wait for its timeout.
        silent.close();
        asked.close();
        assertThat(process.waitFor(Duration.ofSeconds(30))).isTrue();
        assertThat(process.exitValue()).isEqualTo(1);
      } finally {
        process.destroyForcibly();
      }
    }
  }

  private Ran run(Path launcher, String... arguments) throws IOException, InterruptedException {
    Process process = start(launcher, arguments);
    assertThat(process.waitFor(Duration.ofSeconds(30))).isTrue();
    return new Ran(
        process.exitValue(),
        Files.readString(folder.resolve("out"), UTF_8),
        Files.readString(folder.resolve("err"), UTF_8));
  }

  private Process start(Path launcher, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(launcher.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().putAll(environment);
    builder.redirectOutput(folder.resolve("out").toFile());
    builder.redirectError(folder.resolve("err").toFile());
    return builder.start();
  }
}
