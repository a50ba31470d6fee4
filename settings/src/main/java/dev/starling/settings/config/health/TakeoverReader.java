package dev.starling.settings.config.health;

import dev.starling.settings.config.Section;
import dev.starling.settings.config.ServiceDraft;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads {@code promotes}, {@code replicated} and {@code takeoverDelay}. */
public final class TakeoverReader {
  private static final Duration DELAY = Duration.ofSeconds(3);

  /** A cut-off primary needs about a second to notice that, and the rest to demote itself. */
  private static final Duration DELAY_MIN = Duration.ofSeconds(2);

  private TakeoverReader() {}

  /**
   * Reads whether the service's {@code onClaim} makes a primary.
   *
   * @param shared null unless all nodes serve its IPs
   */
  public static boolean readPromotes(Section fields, ServiceDraft.@Nullable SharedServing shared) {
    boolean claims = fields.has(HealthSettings.ON_CLAIM);
    Boolean given = fields.get(HealthSettings.PROMOTES).flag();
    if (Boolean.TRUE.equals(given) && shared != null) {
      fields.fault(
          HealthSettings.PROMOTES,
          "cannot apply, because " + shared.cause(),
          "remove one of the two");
    } else if (Boolean.TRUE.equals(given) && !claims) {
      fields.fault(HealthSettings.PROMOTES, "needs onClaim", "add onClaim, or remove promotes");
    }
    return claims && shared == null && !Boolean.FALSE.equals(given);
  }

  /** Reads whether the service has a primary whose standbys keep copies of its data. */
  public static boolean readReplicated(Section fields, boolean promotes) {
    Boolean given = fields.get(HealthSettings.REPLICATED).flag();
    if (given != null && !promotes) {
      fields.fault(
          HealthSettings.REPLICATED,
          "needs a primary, but this service promotes none",
          "remove it, or give the service an onClaim that promotes");
    }
    return promotes && !Boolean.FALSE.equals(given);
  }

  /** Refuses the settings for a standby's data that cannot have an effect. */
  public static void checkStandbys(
      Section fields, boolean promotes, boolean replicated, List<Check> checks) {
    boolean checked = checks.stream().anyMatch(Check::standby);
    if (promotes && !replicated && checked) {
      fields.fault(
          HealthSettings.REPLICATED,
          "is false, so the check with when: standby would have no effect",
          "remove one of the two");
    }
    if (fields.has(HealthSettings.ON_STANDBY_CHANGE) && !checked) {
      fields.fault(
          HealthSettings.ON_STANDBY_CHANGE,
          "needs a check with when: standby, which tells when a standby is ready",
          "add such a check and onClaim, or remove onStandbyChange");
    }
  }

  /**
   * Returns how long the service's IPs wait for a silent owner.
   *
   * @param fenced whether a command switches that owner off, so that it needs no time to demote
   *     itself
   */
  public static Duration delay(Section fields, boolean promotes, boolean fenced) {
    Duration given = fields.get(HealthSettings.TAKEOVER_DELAY).duration();
    if (given == null) {
      return promotes ? DELAY : Duration.ZERO;
    }
    if (promotes && !fenced && given.compareTo(DELAY_MIN) < 0) {
      fields.fault(
          HealthSettings.TAKEOVER_DELAY,
          "leaves a cut-off primary no time to demote itself",
          "give 2s or more, or promotes: false if onClaim makes no primary");
    }
    return given;
  }
}
