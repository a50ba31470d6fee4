package dev.starling.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Console;
import dev.starling.cli.Starling;
import dev.starling.cli.child.Child;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the completion scripts in real shells. */
@Tag("timed")
class CompletionTest {
  /** Types each argument and a tab into an interactive zsh, and prints the resulting line. */
  private static final String TYPIST =
      """
      cd $1; shift
      zmodload zsh/zpty
      zpty shell TERM=dumb zsh -f -i
      zpty -w shell 'fpath=($PWD $fpath); autoload compinit; compinit -u -D; bindkey -e'
      zpty -w shell 'show() { print -r -- $BUFFER >>lines; BUFFER=; print SHOWN$?; }; zle -N show'
      zpty -w shell 'bindkey ^T show; print READY$?'
      zpty -r shell seen '*READY0*'
      for typed; do
        zpty -w -n shell $typed$'\\t\\C-t'
        zpty -r shell seen '*SHOWN0*'
      done
      cat lines
      """;

  @TempDir Path folder;

  static String script(String kind) {
    StringWriter out = new StringWriter();
    Console console = new Console(new PrintWriter(out), new PrintWriter(out));
    assertThat(new Starling(_ -> 1, _ -> null, "test").run(console, "completion", kind)).isZero();
    return out.toString();
  }

  @Test
  void zshCompletesCommandsOptionsValuesAndFiles() throws IOException {
    Files.writeString(folder.resolve("_starling"), script("zsh"));
    Files.createFile(folder.resolve("mine.yaml"));
    List<String> cases =
        new ArrayList<>(
            List.of(
                "ke|ygen",
                "speaker --log-level de|bug",
                "status -o j|son",
                "doctor --config=mi|ne.yaml",
                "check mi|ne.yaml",
                "import keepalived a.conf mi|ne.yaml",
                "why mi|",
                "help undr|ain"));
    // One fault in the specifications of a command breaks all of them.
    Manuals.model("1").getSubcommands().keySet().forEach(name -> cases.add(name + " --hel|p"));

    List<String> command = new ArrayList<>(List.of("zsh", "-fc", TYPIST, "zsh", folder.toString()));
    cases.forEach(each -> command.add("starling " + each.replaceFirst("\\|.*", "")));

    assertThat(run(command).lines().map(String::strip))
        .containsExactlyElementsOf(
            cases.stream().map(each -> "starling " + each.replace("|", "")).toList());
  }

  @Test
  void thePluginsScriptAnswersKubectl() throws IOException {
    Files.writeString(folder.resolve("complete"), script("kubectl"));
    Path kubectl = folder.resolve("kubectl");
    Files.writeString(kubectl, "#!/bin/sh\necho \"$*\" >$0.call; echo node/n1; echo node/m2\n");
    assertThat(kubectl.toFile().setExecutable(true)).isTrue();

    assertThat(plugin("")).contains("status", "bundle", "migrate").doesNotContain("keygen", "-n");
    assertThat(plugin("-n lb dr")).containsExactly("drain", ":4");
    assertThat(plugin("status --a")).containsExactly("--all", "--as", ":4");
    assertThat(plugin("status --output=j")).containsExactly("json", ":4");
    assertThat(plugin("bundle -o ")).containsExactly(":0");
    assertThat(plugin("drain n1 ")).containsExactly(":4");
    assertThat(plugin("--context prod drain --force n")).containsExactly("n1", ":4");
    assertThat(folder.resolve("kubectl.call")).content().contains("--context=prod get nodes");
  }

  private List<String> plugin(String line) throws IOException {
    String path = "PATH=" + folder + ":" + System.getenv("PATH");
    List<String> command = new ArrayList<>(List.of("env", path, "bash", folder + "/complete"));
    command.addAll(List.of(line.split(" ", -1)));
    return run(command).lines().map(each -> each.replaceFirst("\t.*", "")).toList();
  }

  private static String run(List<String> command) throws IOException {
    try (Child child = Child.start(command, Child.MAX_CHARS)) {
      assertThat(child.awaitEnd(Duration.ofMinutes(1))).as("%s ends", command).isTrue();
      assertThat(child.error()).isEmpty();
      return child.output();
    }
  }
}
