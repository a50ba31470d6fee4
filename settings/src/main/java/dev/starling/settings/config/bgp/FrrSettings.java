package dev.starling.settings.config.bgp;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings that choose and run FRR. Once BGP has been on, only a restart changes them.
 *
 * @param programs the absolute path of the folder with FRR's daemons
 * @param sockets the absolute path of the folder for sockets; null for one that the speaker chooses
 * @param external whether the guard runs in another container; {@code sockets} is then given
 * @param guardTimeout null to follow the stall grace
 * @param frrK8sNamespace null unless the backend is frr-k8s
 */
public record FrrSettings(
    String programs,
    @Nullable String sockets,
    boolean external,
    @Nullable Duration guardTimeout,
    @Nullable String frrK8sNamespace) {
  /** The environment variable that gives {@code sockets} and {@code external}, and enables BGP. */
  public static final String SOCKETS_VARIABLE = "STARLING_FRR_SOCKETS";

  /** The defaults. */
  public static final FrrSettings DEFAULT =
      new FrrSettings(
          "/usr/lib/frr", /* sockets= */ null, /* external= */ false, /* guardTimeout= */ null);

  /** How long the routes outlive a frozen speaker that has no stall grace. */
  public static final Duration GUARD_TIMEOUT = Duration.ofMillis(500);

  /** The settings for the speaker's own FRR. */
  public FrrSettings(
      String programs,
      @Nullable String sockets,
      boolean external,
      @Nullable Duration guardTimeout) {
    this(programs, sockets, external, guardTimeout, /* frrK8sNamespace= */ null);
  }

  public boolean usesFrrK8s() {
    return frrK8sNamespace != null;
  }

  /** Returns the folders in which the guard looks for a daemon. */
  public List<String> programFolders() {
    return programs.equals(DEFAULT.programs)
        ? List.of(programs, "/usr/libexec/frr")
        : List.of(programs);
  }

  /** Returns the keys whose values differ in {@code next}. */
  public List<String> restartNeeded(FrrSettings next) {
    if (usesFrrK8s() != next.usesFrrK8s()) {
      return List.of(BgpTable.BACKEND.key());
    }
    return Stream.of(
            Objects.equals(frrK8sNamespace, next.frrK8sNamespace)
                ? ""
                : BgpTable.FRR_K8S_NAMESPACE.key(),
            Objects.equals(guardTimeout, next.guardTimeout) ? "" : BgpTable.GUARD_TIMEOUT.key(),
            programs.equals(next.programs) ? "" : BgpTable.PROGRAMS.key(),
            Objects.equals(sockets, next.sockets) ? "" : BgpTable.SOCKETS.key(),
            external == next.external ? "" : BgpTable.EXTERNAL.key())
        .filter(key -> !key.isEmpty())
        .toList();
  }
}
