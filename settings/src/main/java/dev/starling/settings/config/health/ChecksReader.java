package dev.starling.settings.config.health;

import static java.util.Objects.requireNonNullElse;

import dev.starling.core.health.Thresholds;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.yaml.Faults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the health checks of all services of one file. */
public final class ChecksReader {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration EXEC_TIMEOUT = Duration.ofSeconds(3);

  private final Set<Check.Test> tests = new HashSet<>();

  /**
   * Returns the checks of a service.
   *
   * @param recovery how long the application may be down before a check without {@code fall} fails
   */
  public List<Check> read(
      Section service, String name, boolean hasOwner, boolean promotes, Duration recovery) {
    List<Check> checks = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (Value item : service.get(HealthSettings.CHECKS).items()) {
      Check check = check(service, item, names, name, recovery);
      if (check == null) {
        continue;
      }
      checks.add(check);
      if (!hasOwner && check.test().owner() != null) {
        item.fault(
            "when: owner needs an owner, but every healthy node announces this service",
            "remove it, or give the service bgp: {ownerOnly: true}");
      }
      if (!promotes && check.standby()) {
        item.fault(
            "when: standby needs a primary, but this service promotes none",
            "remove the check, or give the service an onClaim that promotes");
      }
      if (tests.add(check.test()) && tests.size() == HealthSettings.TESTS_MAX + 1) {
        String remedy =
            "at most "
                + HealthSettings.TESTS_MAX
                + "; equal checks count once, unless they have when: owner";
        item.fault("the file has too many different checks", remedy);
      }
    }
    return List.copyOf(checks);
  }

  private static @Nullable Check check(
      Section parent, Value item, Set<String> names, String service, Duration recovery) {
    int before = parent.faultCount();
    Section fields = item.section();
    CheckProbe probe = new CheckProbeReader(fields).read();
    if (probe == null && fields.faultCount() == before) {
      item.fault("has nothing to check", "give tcp, http, dns or exec, such as {tcp: 80}");
    }
    Duration interval = fields.duration(HealthSettings.INTERVAL);
    Duration timeout =
        requireNonNullElse(
            fields.get(HealthSettings.TIMEOUT).duration(),
            probe instanceof CheckProbe.Exec ? EXEC_TIMEOUT : TIMEOUT);
    String when = fields.get(HealthSettings.WHEN).choice("always", "owner", "standby");
    boolean standby = "standby".equals(when);
    boolean always = !standby && !"owner".equals(when);
    Thresholds thresholds = thresholds(fields, standby, always ? recovery.dividedBy(interval) : 0);
    String action = fields.get(HealthSettings.ON_FAILURE).choice("demote", "exclude");
    Integer weight = fields.get(HealthSettings.WEIGHT).integer();
    if (standby) {
      refusePenalty(fields);
    } else if (weight != null && "exclude".equals(action)) {
      fields.refuse(HealthSettings.WEIGHT, "has no effect with onFailure: exclude", "remove it");
    }
    Check.Owner owner = owner(fields, when, service);
    boolean role = readRole(fields, probe);
    boolean selects = asksForRole(fields, HealthSettings.SELECTS, probe);
    String given = fields.get(HealthSettings.NAME).label();
    if (given != null && !names.add(given)) {
      fields.refuse(HealthSettings.NAME, "is given twice", "give each check its own name");
    }
    if (probe == null) {
      return null;
    }
    String name = given == null ? unusedName(probe, names) : given;
    var test = new Check.Test(probe, interval, timeout, thresholds, owner, role, selects);
    if (standby) {
      return Check.ofStandby(name, test);
    }
    return new Check(
        name,
        test,
        role || "exclude".equals(action) ? ServiceHealth.EXCLUDED : ServiceHealth.DEMOTED,
        requireNonNullElse(weight, ServiceHealth.FULL_WEIGHT));
  }

  private static void refusePenalty(Section fields) {
    for (var setting : List.of(HealthSettings.ON_FAILURE, HealthSettings.WEIGHT)) {
      if (fields.has(setting)) {
        fields.refuse(setting, "has no effect with when: standby", "remove it");
      }
    }
  }

  private static boolean asksForRole(Section fields, Setting flag, @Nullable CheckProbe probe) {
    boolean asks = Boolean.TRUE.equals(fields.get(flag).flag());
    if (asks && (probe instanceof CheckProbe.Tcp || probe instanceof CheckProbe.Dns)) {
      fields.refuse(flag, "needs an answer that tells the role", "give http or exec");
    }
    return asks;
  }

  private static boolean readRole(Section fields, @Nullable CheckProbe probe) {
    if (!asksForRole(fields, HealthSettings.ROLE, probe)) {
      return false;
    }
    for (var other :
        List.of(
            HealthSettings.ON_FAILURE,
            HealthSettings.WEIGHT,
            HealthSettings.WHEN,
            HealthSettings.SELECTS)) {
      if (fields.has(other)) {
        fields.refuse(
            other, "does not go with role, which lets only the primary own the IPs", "remove it");
      }
    }
    return true;
  }

  private static Check.@Nullable Owner owner(
      Section fields, @Nullable String when, String service) {
    if ("always".equals(when) || "standby".equals(when) || !fields.has(HealthSettings.WHEN)) {
      fields.refuseWithout("when: owner", HealthSettings.STARTUP, HealthSettings.BACKOFF);
      return null;
    }
    return new Check.Owner(
        service, fields.duration(HealthSettings.STARTUP), fields.duration(HealthSettings.BACKOFF));
  }

  /**
   * A failover outdates the old primary's data, which may cost a full new copy. So a database that
   * recovers by itself, as from the crash of one session, may fail {@code spared} runs.
   */
  private static Thresholds thresholds(Section fields, boolean standby, long spared) {
    // A standby check moves no IP, so it cannot flap one. Until it passes, no failover is possible.
    int usualRise = standby ? 1 : Thresholds.DEFAULT.rise();
    int rise = requireNonNullElse(fields.get(HealthSettings.RISE).integer(), usualRise);
    Integer fall = fields.get(HealthSettings.FALL).integer();
    return fall == null
        ? new Thresholds(
            rise, Thresholds.DEFAULT.fall(), Thresholds.DEFAULT.fallWhenDown() + (int) spared)
        : new Thresholds(rise, fall, fall);
  }

  /** The name has no path and no argument: they may hold secrets, and the status is public. */
  private static String unusedName(CheckProbe probe, Set<String> names) {
    String base =
        switch (probe) {
          case CheckProbe.Tcp tcp -> "tcp " + tcp.endpoint();
          case CheckProbe.Http http ->
              (http.tls() == null ? "http://" : "https://") + http.endpoint();
          case CheckProbe.Dns dns -> "dns " + Faults.visible(dns.name(), 60) + " " + dns.type();
          case CheckProbe.Exec exec ->
              "exec " + Faults.visible(exec.program().file().replaceFirst(".*/", ""), 60);
        };
    String name = base;
    for (int n = 2; !names.add(name); n++) {
      name = base + " #" + n;
    }
    return name;
  }
}
