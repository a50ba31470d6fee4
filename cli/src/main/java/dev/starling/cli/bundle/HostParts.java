package dev.starling.cli.bundle;

import static java.util.stream.Collectors.joining;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.Netlink;
import dev.starling.cli.Failure;
import dev.starling.cli.child.Child;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.footprint.Footprint;
import dev.starling.settings.config.SettingsFeatures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the sections that need no speaker. The image has no tools, so the first ones use none. */
final class HostParts {
  private static final Duration TOOL_LIMIT = Duration.ofSeconds(15);
  private static final List<String> LINK_FILES = List.of("operstate", "address", "mtu");
  private static final List<String> SYSCTLS = List.of("rp_filter", "forwarding");

  private HostParts() {}

  static String system() {
    String release =
        read("/etc/os-release").lines().filter(it -> it.startsWith("PRETTY_")).collect(joining());
    return String.join(
        "\n",
        "time " + Instant.now(),
        "Java " + Runtime.version() + " of " + System.getProperty("java.vendor"),
        "Linux " + System.getProperty("os.version") + " on " + System.getProperty("os.arch"),
        release,
        Runtime.getRuntime().availableProcessors() + " CPUs, load " + read("/proc/loadavg"),
        "uptime " + read("/proc/uptime"),
        variables());
  }

  /** The manifests set the defaults of some settings this way. */
  private static String variables() {
    return new TreeMap<>(System.getenv())
        .entrySet().stream()
            .filter(it -> SettingsFeatures.VARIABLES.contains(it.getKey()))
            .map(it -> it.getKey() + "=" + it.getValue())
            .collect(joining("\n"));
  }

  static String links() throws IOException {
    HostNetwork host = new Netlink();
    List<HostNetwork.Address> addresses = host.addresses();
    StringBuilder text = new StringBuilder("all: " + arp(host.arpOfAll()) + sysctls("all") + "\n");
    for (HostNetwork.Device link : host.devices()) {
      text.append(link.name()).append(": ");
      for (String file : LINK_FILES) {
        text.append(file + " " + read("/sys/class/net/" + link.name() + "/" + file) + ", ");
      }
      text.append(arp(link.arp())).append(sysctls(link.name())).append('\n');
      for (HostNetwork.Address at : addresses) {
        if (at.device() == link.index()) {
          text.append("  " + new ServiceIp(at.ip()).text() + "/" + at.prefixLength());
          text.append(at.managed() ? ", managed for " + at.validSeconds() + " s\n" : "\n");
        }
      }
    }
    return text.toString();
  }

  private static String arp(HostNetwork.Arp arp) {
    return "arp_ignore " + arp.ignore() + ", arp_announce " + arp.announce();
  }

  private static String sysctls(String link) {
    return SYSCTLS.stream()
        .map(name -> ", " + name + " " + read("/proc/sys/net/ipv4/conf/" + link + "/" + name))
        .collect(joining());
  }

  static String changes() throws IOException {
    return String.join("\n", Footprint.inForce());
  }

  /** Only Starling's tables, and without the elements of their sets, which name clients. */
  static String tables() {
    return run("nft", "list", "tables")
        .lines()
        .map(line -> line.split(" ", -1))
        .filter(words -> words.length == 3 && words[2].matches("starling[-_].*"))
        .map(words -> run("nft", "--terse", "list", "table", words[1], words[2]))
        .collect(joining());
  }

  static String routes() {
    StringBuilder text = new StringBuilder();
    // A router's whole table would be too large.
    for (String query : List.of("rule", "route show default", "route show table all proto 146")) {
      for (String family : List.of("-4", "-6")) {
        String line = "ip " + family + " " + query;
        text.append("$ ").append(line).append('\n').append(run(line.split(" ", -1)));
      }
    }
    return text.toString();
  }

  /** Programs that a command starts belong to the unit too, and sudo logs their arguments. */
  static String journal() {
    String log =
        run(
            "journalctl",
            "--unit=starling.service",
            "--identifier=starling",
            "--identifier=systemd",
            "--lines=2000",
            "--output=short-iso-precise",
            "--quiet",
            "--no-pager");
    if (log.isBlank()) {
      throw new Failure("the journal shows no starling.service; run as root, or give --log FILE");
    }
    return log;
  }

  /** Returns the end of a file, from the start of a line. */
  static String tail(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      int wanted = 2 * Bundle.PART_MAX;
      long skipped = Math.max(0, Files.size(file) - wanted);
      if (skipped > 0) {
        in.skipNBytes(skipped);
      }
      String text = new String(in.readNBytes(wanted), StandardCharsets.UTF_8);
      // Without its start, a line may escape the redactor's rules.
      return skipped == 0 ? text : text.replaceFirst("^[^\n]*+", "");
    }
  }

  private static String run(String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.set(0, program(command[0]));
    try (Child child = Child.start(words, Bundle.SOURCE_MAX)) {
      if (!child.awaitEnd(TOOL_LIMIT)) {
        throw new Failure(command[0] + " did not end within " + TOOL_LIMIT.toSeconds() + " s");
      }
      if (child.exitCode() != 0) {
        throw new Failure(command[0] + " failed: " + child.error());
      }
      return child.output();
    } catch (IOException _) {
      throw new Failure(command[0] + " is not installed");
    }
  }

  /** An ordinary user's PATH lacks these folders. */
  private static String program(String name) {
    return Stream.of("/usr/sbin/" + name, "/sbin/" + name)
        .filter(file -> Files.isExecutable(Path.of(file)))
        .findFirst()
        .orElse(name);
  }

  private static String read(String file) {
    try {
      return Files.readString(Path.of(file)).strip();
    } catch (IOException _) {
      return "?";
    }
  }
}
