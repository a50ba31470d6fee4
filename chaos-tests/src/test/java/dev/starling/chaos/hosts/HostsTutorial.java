package dev.starling.chaos.hosts;

import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.packages.Blocks;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Follows docs/getting-started/hosts.md. The first line of each block names its machines, and a
 * comment {@code # prints "…"} names the output to wait for.
 *
 * <p>The lab differs from the page in three ways: it has other addresses, n2 installs the archive,
 * and it has no SSH server, so this class copies the file that {@code scp} names.
 */
final class HostsTutorial {
  private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w*)\n(.*?)\n(.*?)```");
  private static final Pattern PRINTS = Pattern.compile("# prints \"(.+)\"");
  private static final Pattern SCP = Pattern.compile("scp -p (\\S+) n2:(\\S+)");

  private record Block(String language, List<Shell> machines, String text) {}

  private final SystemdHost n1;
  private final SystemdHost n2;
  private final Shell client;
  private final List<Block> blocks;

  HostsTutorial(Plan plan, SystemdHost n1, SystemdHost n2, Namespace client) throws IOException {
    this.n1 = n1;
    this.n2 = n2;
    // Without the environment, in which curl might find a proxy.
    this.client =
        new Shell(
            Needs.home(), List.of("nsenter", "--net=/run/netns/" + client.name(), "env", "-i"));
    String page = Files.readString(Needs.home().resolve("docs/getting-started/hosts.md"));
    blocks =
        BLOCK
            .matcher(withAddressesOf(plan, page))
            .results()
            .map(block -> new Block(block.group(1), machines(block.group(2)), block.group(3)))
            .toList();
  }

  static String withAddressesOf(Plan plan, String text) {
    return text.replace("192.0.2.11", Plan.ipv4Of("n1"))
        .replace("192.0.2.12", Plan.ipv4Of("n2"))
        .replace("192.0.2.100", plan.ipv4());
  }

  /** Runs the first block on n1, and returns its output. */
  String installPackage() {
    return n1.run("cd /mnt\n" + blocks.getFirst().text());
  }

  /** Runs the alternative to the first block on n2. */
  void installArchive() throws IOException {
    String steps = Blocks.of(Needs.home().resolve("docs/guides/packages.md"), "sh").getFirst();
    String version = n2.run("ls /mnt | sed -n 's/^starling-\\(.*\\)-linux-.*/\\1/p'");
    n2.run("cd /mnt\n" + steps.replace("VERSION", version));
  }

  /** Runs all other blocks. */
  void followToTheEnd() {
    for (Block block : blocks.subList(1, blocks.size())) {
      for (Shell machine : block.machines()) {
        if (block.language().equals("yaml")) {
          machine.run("echo \"$1\" >/etc/starling/starling.yaml", block.text());
        } else {
          block.text().lines().forEach(line -> type(machine, line));
        }
      }
    }
  }

  private List<Shell> machines(String firstLine) {
    return switch (firstLine) {
      case "# on n1" -> List.of(n1.shell());
      case "# on n2" -> List.of(n2.shell());
      case "# on n1 and n2" -> List.of(n1.shell(), n2.shell());
      case "# on the client" -> List.of(client);
      default -> throw new AssertionError("a block names no machine: " + firstLine);
    };
  }

  private void type(Shell machine, String line) {
    Matcher copy = SCP.matcher(line);
    Matcher prints = PRINTS.matcher(line);
    if (copy.matches()) {
      n2.run("umask 077; echo \"$1\" >$2", machine.run("cat $1", copy.group(1)), copy.group(2));
    } else if (prints.find()) {
      Patience.await(
          line,
          Duration.ofSeconds(30),
          () -> {
            Shell.Result result = machine.attempt(line);
            return result.code() == 0 && result.output().contains(prints.group(1));
          },
          () -> String.join("\n\n", machine.attempt(line).output(), n1.journal(), n2.journal()));
    } else {
      machine.run(line);
    }
  }
}
