package dev.starling.speaker.keepalived;

import dev.starling.speaker.keepalived.Report.Kind;
import dev.starling.speaker.keepalived.Service.Member;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether the settings wait for a silent host as long as keepalived did. They do if a
 * needless move would be costly, because it runs scripts or is never undone.
 */
final class Patience {
  private static final long DEFAULT_MILLIS = 200;
  private static final long MAX_MILLIS = 60_000;
  private static final int ADVERTS = 3;
  private static final int ADVERTS_MAX = 100;

  /** How long keepalived waited in one instance. */
  private record Wait(Place place, long millis, boolean costly) {}

  private final List<HostFile> files;
  private final Report report;
  private final List<Wait> waits = new ArrayList<>();

  Patience(List<HostFile> files, Report report) {
    this.files = files;
    this.report = report;
  }

  /** Takes a service; {@code permanent} says that its IPs do not fail back. */
  void add(Service service, boolean permanent) {
    boolean costly =
        permanent || service.instances().stream().anyMatch(it -> !it.notifications().isEmpty());
    for (Member member : service.members()) {
      int usual = ADVERTS;
      for (Directive global : HostFile.of(member.host(), files).root().peek("global_defs")) {
        usual = global.integer(report, "vrrp_down_timer_adverts", 1, ADVERTS_MAX, usual);
      }
      for (Instance instance : member.instances()) {
        Directive block = instance.block();
        long interval = block.millis(report, "advert_int", 1_000);
        long millis = interval * block.integer(report, "down_timer_adverts", 1, ADVERTS_MAX, usual);
        Directive line =
            block.peek("advert_int|down_timer_adverts").stream().findFirst().orElse(block);
        waits.add(new Wait(line.place(), millis, costly));
      }
    }
  }

  /** Returns the setting {@code detection} or nothing, and reports each difference that remains. */
  String settings() {
    long longest = waits.stream().filter(Wait::costly).mapToLong(Wait::millis).max().orElse(0);
    long timeout = Math.clamp(longest, DEFAULT_MILLIS, MAX_MILLIS);
    waits.forEach(wait -> report(wait, timeout));
    if (timeout == DEFAULT_MILLIS) {
      return "";
    }
    return """

        # As patient as keepalived, because a move runs scripts or is permanent. Without this line
        # a failover takes 0.2 s, but a virtual machine that pauses for so long loses its IPs.
        detection: {timeout: %s}
        """
        .formatted(Text.duration(timeout));
  }

  private void report(Wait wait, long timeout) {
    String before = Text.duration(wait.millis);
    String now = Text.duration(timeout);
    if (wait.millis == timeout) {
      return;
    }
    String remedy =
        wait.millis > MAX_MILLIS
            ? "detection.timeout is at most " + Text.duration(MAX_MILLIS)
            : wait.millis > timeout
                ? "set detection.timeout: " + before + " to sit out a pause of a virtual machine"
                : timeout == DEFAULT_MILLIS
                    ? "see docs/guides/host-probe.md for a faster failover"
                    : "detection.timeout applies to all services";
    report.add(
        Kind.CHANGED,
        wait.place,
        "the IPs now leave a silent host after " + now + ", not " + before + "; " + remedy);
  }
}
