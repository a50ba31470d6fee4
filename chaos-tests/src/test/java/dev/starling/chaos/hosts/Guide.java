package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Follows a worked guide, section by section. As in the tutorial, the first line of each block
 * names its machines, a {@code yaml} block is the settings file, and a comment {@code # prints "…"}
 * names the output to wait for.
 */
final class Guide {
  private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w*)\n(.*?)\n(.*?)```");
  private static final Pattern PRINTS = Pattern.compile("(?m)^.*# prints \"(.+)\"$");
  private static final String ON = "# on ";

  private final Machines lab;
  private final Map<String, List<MatchResult>> sections = new LinkedHashMap<>();
  private final Set<String> notFollowed = new TreeSet<>();

  Guide(String page, Machines lab) throws IOException {
    this.lab = lab;
    String text = Files.readString(Needs.home().resolve("docs/guides").resolve(page));
    for (String section : lab.adapt(text).split("\n## ", -1)) {
      List<MatchResult> blocks = BLOCK.matcher(section).results().toList();
      if (!blocks.isEmpty()) {
        sections.put(section.lines().findFirst().orElseThrow(), blocks);
      }
    }
    notFollowed.addAll(sections.keySet());
  }

  /** Returns the first block of a section, for a test that changes it or runs it elsewhere. */
  static String block(String page, String heading) throws IOException {
    String text = Files.readString(Needs.home().resolve("docs/guides").resolve(page));
    return BLOCK
        .matcher(text.substring(text.indexOf("\n## " + heading)))
        .results()
        .map(it -> it.group(2) + "\n" + it.group(3))
        .findFirst()
        .orElseThrow();
  }

  void follow(String heading) {
    follow(heading, Map.of());
  }

  /** Runs the blocks of a section. {@code roles} maps names such as "the standby" to nodes. */
  void follow(String heading, Map<String, String> roles) {
    for (MatchResult block : Objects.requireNonNull(sections.get(heading), heading)) {
      assertThat(block.group(2)).startsWith(ON);
      for (String name : block.group(2).substring(ON.length()).split(", | and ", -1)) {
        String machine = roles.getOrDefault(name, name);
        if (block.group(1).equals("yaml")) {
          lab.on(machine)
              .run("umask 022; echo \"$1\" >/etc/starling/starling.yaml", block.group(3));
        } else {
          type(machine, block.group(3));
        }
      }
    }
    notFollowed.remove(heading);
  }

  /** Returns the headings of the sections whose commands have not run. */
  Set<String> notFollowed() {
    return notFollowed;
  }

  private void type(String machine, String commands) {
    Matcher prints = PRINTS.matcher(commands);
    int done = 0;
    while (prints.find()) {
      run(machine, commands.substring(done, prints.start()));
      lab.await(machine, prints.group(), prints.group(1));
      done = prints.end();
    }
    run(machine, commands.substring(done));
  }

  private void run(String machine, String script) {
    if (!script.isBlank()) {
      Shell.Result result = lab.on(machine).attempt(script);
      assertThat(result.code())
          .as(() -> "on " + machine + ":\n" + script + result.output() + lab.logs())
          .isZero();
    }
  }
}
