package dev.starling.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The comparison itself, on small jars that the test compiles. */
@Tag("exhaustive")
class ApiComparisonTest {
  private static final String INTERNAL = "@org.jetbrains.annotations.ApiStatus.Internal ";

  private final Path folder;

  ApiComparisonTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void additionsAndMovesBetweenJarsPass() throws Exception {
    Path old =
        jar(
            "old",
            Map.of(
                "api/Event",
                "public sealed interface Event { record A() implements Event {} }",
                "api/State",
                "public enum State { UP; void hidden(java.util.List<String> all) {} }",
                "api/Helper",
                "class Helper { public static class Nested {} }"));
    Path core =
        jar(
            "core",
            Map.of(
                "api/Event",
                """
            public sealed interface Event {
              record A() implements Event {}
              record B() implements Event {}
              default int size() { return 0; }
            }
            """));
    Path rest =
        jar(
            "rest",
            Map.of(
                "api/State",
                "public enum State { UP, DOWN; void hidden(java.util.List<Long> all) {} }"));

    ApiComparison api = ApiComparison.of(List.of(old), List.of(core, rest));

    assertThat(api.promised()).contains("dev.starling.api.Event$A", "dev.starling.api.State");
    assertThat(api.breaks()).isEmpty();
  }

  @Test
  void binaryAndSourceBreaksAreNamed() throws Exception {
    Path old =
        jar(
            "old",
            Map.of(
                "api/Gone",
                "public class Gone {}",
                "api/State",
                "public enum State { UP, DOWN }",
                "api/Sink",
                "public interface Sink { void put(java.util.List<String> all); }",
                "api/Plan",
                "public record Plan(int size) { public void run(int times) {} }",
                "api/Source",
                "public interface Source { java.util.List<String> all(); }"));
    Path now =
        jar(
            "now",
            Map.of(
                "api/State",
                "public enum State { UP }",
                "api/Sink",
                "public interface Sink { void put(java.util.List<Long> all); }",
                "api/Plan",
                "public record Plan(int size, int more) { public void run(long times) {} }",
                "api/Source",
                "public interface Source { java.util.List<Long> all(); void close(); }"));

    assertThat(ApiComparison.of(List.of(old), List.of(now)).breaks())
        .contains(
            "dev.starling.api.Gone: CLASS_REMOVED",
            "dev.starling.api.State.DOWN: FIELD_REMOVED",
            "dev.starling.api.Plan(int): CONSTRUCTOR_REMOVED",
            "dev.starling.api.Plan.run(int): METHOD_REMOVED",
            "dev.starling.api.Sink.put(java.util.List): METHOD_PARAMETER_GENERICS_CHANGED",
            "dev.starling.api.Source.all(): METHOD_RETURN_TYPE_GENERICS_CHANGED",
            "dev.starling.api.Source.close(): METHOD_ADDED_TO_INTERFACE");
  }

  @Test
  void onlyTypesThatWereReleasedAsInternalMayChange() throws Exception {
    Path old =
        jar(
            "old",
            Map.of(
                "api/Marked",
                INTERNAL + "public class Marked { public static class Nested {} }",
                "wiring/package-info",
                INTERNAL,
                "wiring/Part",
                "public class Part {}",
                "api/Released",
                "public class Released { public void run() {} "
                    + INTERNAL
                    + "public void wire() {} }"));
    Path now = jar("now", Map.of("api/Released", INTERNAL + "public class Released {}"));

    assertThat(ApiComparison.of(List.of(old), List.of(now)).breaks())
        .containsExactly("dev.starling.api.Released.run(): METHOD_REMOVED");
  }

  /** Compiles sources, given by their path below {@code dev/starling}, into a jar. */
  private Path jar(String name, Map<String, String> sources) throws IOException {
    Path classes = folder.resolve(name);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                classes.toString()));
    for (Map.Entry<String, String> source : sources.entrySet()) {
      Path file = folder.resolve(name + "-sources").resolve(source.getKey() + ".java");
      Files.createDirectories(file.getParent());
      String header = "package dev.starling." + Path.of(source.getKey()).getParent() + ";";
      boolean info = source.getKey().endsWith("package-info");
      Files.writeString(file, info ? source.getValue() + header : header + source.getValue());
      arguments.add(file.toString());
    }
    run("javac", arguments.toArray(String[]::new));
    Path jar = folder.resolve(name + ".jar");
    run("jar", "--create", "--file", jar.toString(), "-C", classes.toString(), ".");
    return jar;
  }

  private static void run(String tool, String... arguments) {
    int code = ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments);
    assertThat(code).as("exit code of %s", tool).isZero();
  }
}
