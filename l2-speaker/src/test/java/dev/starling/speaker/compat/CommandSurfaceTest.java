package dev.starling.speaker.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Console;
import dev.starling.cli.SpeakerOptions;
import dev.starling.cli.Starling;
import dev.starling.membership.KeyFile;
import dev.starling.speaker.report.why.WhySamples;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("timed")
class CommandSurfaceTest {
  @Test
  void commandLinesKeepTheirExitCodesAndOutput(@TempDir Path folder) throws IOException {
    Baseline.copy("host.yaml", folder);
    Baseline.copy("keys", folder);
    Files.writeString(folder.resolve("bad.yaml"), "noSuchSetting: 1\n");
    List<String> broken = new ArrayList<>();
    try (LoopbackPages pages = new LoopbackPages(true);
        LoopbackPages why = new LoopbackPages(true, Map.of("/api/why", WhySamples.route()));
        MockApiServer other = new MockApiServer()) {
      for (String line : Baseline.lines("commands.txt")) {
        String[] columns = line.split(" *\\| *", -1);
        Result result =
            run(
                columns[1]
                    .replace("DIR", folder.toString())
                    .replace("SPEAKER", pages.address())
                    .replace("EXPLAINER", why.address())
                    .replace("OTHER", other.address()));
        if (result.code != Integer.parseInt(columns[0]) || !result.out.contains(columns[2])) {
          broken.add(line + "\n    now: " + result);
        }
      }
    }
    Baseline.assertNoneMissing("commands.txt", broken);
  }

  @Test
  void keygenPrintsOneLineThatIsAKeyFile() {
    String key = run("keygen").out;
    assertThat(key).matches("[A-Za-z0-9_-]{43} ");
    assertThat(KeyFile.parse(key).faults()).isEmpty();
  }

  /** The scripts build or need root, so the test reads them and does not run them. */
  @Test
  void scriptsKeepTheirFlagsAndVariables() throws IOException {
    List<String> missing = new ArrayList<>();
    for (String line : Baseline.lines("scripts.txt")) {
      List<String> words = List.of(line.split(" ", -1));
      Path script = Baseline.repository().resolve(words.getFirst());
      if (!Files.isExecutable(script)) {
        missing.add(words.getFirst());
        continue;
      }
      String text = Files.readString(script);
      for (String word : words.subList(1, words.size())) {
        if (!Pattern.compile("(?<!\\w)" + word + "(?![\\w-])").matcher(text).find()) {
          missing.add(words.getFirst() + " " + word);
        }
      }
    }
    Baseline.assertNoneMissing("scripts.txt", missing);
  }

  @Test
  void commandsKeepTheirFlags() {
    List<String> lines = new ArrayList<>();
    Starling starling = new Starling(_ -> 0, _ -> null, "1");
    addFlags(starling.model(), lines);
    addFlags(starling.asPlugin("kubectl").model(), lines);
    Baseline.assertKept("flags.txt", lines);
  }

  private static void addFlags(CommandLine command, List<String> lines) {
    String name = command.getCommandSpec().qualifiedName();
    lines.add(name);
    command
        .getCommandSpec()
        .optionsMap()
        .forEach(
            (flag, option) ->
                lines.add(name + " " + flag + (option.arity().min() > 0 ? " VALUE" : "")));
    command.getSubcommands().values().forEach(each -> addFlags(each, lines));
  }

  private record Result(int code, String out, String err) {}

  /** Runs a command line. In place of a speaker, its options are printed. */
  private static Result run(String line) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    Starling starling =
        new Starling(
            options -> print(options, out),
            key -> KeyFile.parse(key).faults().isEmpty() ? null : "a bad key",
            "1.2.3");
    int code =
        starling.run(
            new Console(new PrintWriter(out, true), new PrintWriter(err, true)),
            line.isEmpty() ? new String[0] : line.split(" ", -1));
    return new Result(code, out.toString().replaceAll("\\s+", " "), err.toString().strip());
  }

  private static int print(SpeakerOptions options, StringWriter out) {
    out.write(options.config() + " " + options.logFormat() + " " + options.logLevel());
    return 0;
  }
}
