package dev.starling.chaos.history.stage;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerSettings;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Setup.Option;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Turns a {@link Setup} into the settings of its speakers. */
public final class HostSettings {
  /** The port of the server that all hosts check; it runs on the client's machine. */
  static final int SHARED_PORT = 873;

  private static final String EXTRA_IP = "10.77.0.106";
  private static final String DAMPING = "failbackDamping";
  private static final String BALANCE = "balance";
  private static final String OFF = "false";
  private static final Plan PAIR = Plan.of(2);

  private HostSettings() {}

  /** Whether the build has the setting that turns damping off. Writes files into {@code folder}. */
  public static boolean knowsDamping(Path launcher, Path folder) {
    return knows(launcher, folder, DAMPING, SpeakerSettings.standard(PAIR).with(DAMPING, OFF));
  }

  /** Whether the build has the setting {@code balance}. Writes files into {@code folder}. */
  public static boolean knowsBalance(Path launcher, Path folder) {
    SpeakerSettings settings =
        SpeakerSettings.standard(PAIR)
            .withoutServices()
            .withService(Service.WEB.word(), Service.WEB.ips(), BALANCE + ": true");
    return knows(launcher, folder, BALANCE, settings);
  }

  private static boolean knows(Path launcher, Path folder, String name, SpeakerSettings settings) {
    Path file = new SpeakerFiles(folder, PAIR, settings).configuration(PAIR.firstOwner());
    try {
      Command.run(List.of(launcher.toString(), "check", file.toString()));
      return true;
    } catch (LabException refused) {
      return !String.valueOf(refused.getMessage()).contains(name);
    }
  }

  /**
   * The settings of every host.
   *
   * @param command the database's {@code onClaim} and {@code onRelease}
   * @param extraIp whether the name service has a fourth IP, which no client uses
   */
  static SpeakerSettings of(Setup setup, String command, boolean extraIp) {
    List<String> dnsIps = new ArrayList<>(Service.DNS.ips());
    if (extraIp) {
      dnsIps.add(EXTRA_IP);
    }
    SpeakerSettings settings =
        new SpeakerSettings("", Plan::ipv4Of, new TreeMap<>())
            .withService(Service.WEB.word(), Service.WEB.ips(), web(setup))
            .withService(Service.DB.word(), Service.DB.ips(), db(setup, command))
            .withService(
                Service.DNS.word(), dnsIps, "address: owner, failback: " + setup.dnsFailback())
            .with("spread", setup.has(Option.EVEN_SPREAD) ? "even" : "hash");
    return setup.has(Option.NO_DAMPING) ? settings.with(DAMPING, OFF) : settings;
  }

  private static String web(Setup setup) {
    String connections = ", connections: {drain: 5m, reset: " + setup.has(Option.WEB_RESETS) + "}";
    return "together: true, address: %s, prefer: %s, failback: %s, checks: [{tcp: %s}%s]%s%s"
        .formatted(
            setup.has(Option.WEB_ON_HEALTHY) ? "healthy" : "owner",
            setup.prefer(),
            setup.webFailback(),
            Service.WEB.port(),
            sharedCheck(setup),
            setup.has(Option.WEB_DRAINS) ? connections : "",
            setup.isBalanced(Service.WEB) ? ", " + BALANCE + ": true" : "");
  }

  private static String db(Setup setup, String command) {
    return ("address: owner, policy: %s, checks: [{tcp: %s, onFailure: %s}%s],"
            + " replicated: false, onClaim: %s, onRelease: %s")
        .formatted(
            setup.has(Option.DB_UNIQUE) ? "unique" : "available",
            Service.DB.port(),
            setup.has(Option.DB_EXCLUDES) ? "exclude" : "demote",
            sharedCheck(setup),
            command,
            command);
  }

  private static String sharedCheck(Setup setup) {
    return setup.has(Option.SHARED_CHECK)
        ? ", {tcp: '%s:%s', weight: 15}".formatted(Plan.CLIENT_IPV4, SHARED_PORT)
        : "";
  }
}
