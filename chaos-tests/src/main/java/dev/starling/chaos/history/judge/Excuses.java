package dev.starling.chaos.history.judge;

import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Step;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What the faults of a history explain: which host could serve, and which could lose an IP. */
final class Excuses {
  /** A connection survives a shorter cut by retransmission. */
  private static final double CUT_SECONDS = 1.2;

  static final Set<Kind> CUT_OFF = EnumSet.of(Kind.POWER, Kind.CABLE, Kind.PORT);
  private static final Set<Kind> FORGOT = EnumSet.of(Kind.POWER, Kind.STOP, Kind.CRASH);
  private static final Set<Kind> ENDED =
      EnumSet.of(Kind.POWER, Kind.STOP, Kind.CRASH, Kind.RESTART);
  private static final Set<Kind> UNHEARD =
      EnumSet.of(Kind.CABLE, Kind.PORT, Kind.STALL, Kind.DATAGRAMS);

  private final Setup setup;
  private final List<String> hosts;
  private final List<Episode> episodes;
  private final Lateness lateness;
  private final ExcuseTable table = new ExcuseTable();

  Excuses(Observations seen) {
    this.setup = seen.setup();
    this.hosts = setup.hosts();
    this.episodes = seen.episodes();
    this.lateness = seen.lateness();
  }

  /** Returns {@code applies}, and counts the excuse if it does. */
  boolean grant(Excuse excuse, boolean applies) {
    if (applies) {
      table.add(excuse.words(), 0, 0);
    }
    return applies;
  }

  /** Returns a finding unless each sample of the spell has an allowance. */
  Optional<Finding> judge(Finding.Rule rule, String what, Spell spell, List<Allowance> allowances) {
    double late = lateness.within(spell.from(), spell.to());
    Map<Excuse, Double> used = new EnumMap<>(Excuse.class);
    for (int i = 0; i < spell.samples().size(); i++) {
      double at = spell.samples().get(i).at();
      var allowance = allowances.stream().filter(each -> each.covers(at, lateness)).findFirst();
      if (allowance.isEmpty()) {
        String text =
            "%s until %s s; no fault explains that from %s s on (lateness: %s s)"
                .formatted(what, Seconds.text(spell.to()), Seconds.text(at), Seconds.text(late));
        return Optional.of(new Finding(rule, spell.from(), text));
      }
      used.merge(allowance.get().excuse(), spell.secondsOf(i), Double::sum);
    }
    used.forEach(
        (excuse, seconds) ->
            table.add(rule.words() + " " + excuse.words(), seconds, Math.min(late, seconds)));
    return Optional.empty();
  }

  ExcuseTable table() {
    return table;
  }

  /** The earliest end of a fault to which the speakers may still react at that moment. */
  double recentSince(double at) {
    return at - Timers.HEAD_START - lateness.within(at - Timers.HEAD_START, at);
  }

  /** Whether more than half of the speakers were present all that time. */
  boolean hasQuorum(double from, double to) {
    return 2 * present(from, to).count() > hosts.size();
  }

  /** The same without the speakers behind a firewall, which confirm no lease. */
  boolean hasHearingQuorum(double from, double to) {
    return 2 * present(from, to).filter(host -> !had(host, Set.of(Kind.FIREWALL), from, to)).count()
        > hosts.size();
  }

  boolean wasAnyCutOff(double from, double to) {
    return hosts.stream().anyMatch(host -> had(host, CUT_OFF, from, to));
  }

  /** A unique IP needs a quorum, the database half of the hosts, and a lone host its router. */
  boolean lacksQuorumOrWitness(Service service, double from, double to) {
    return (setup.isUnique(service) && !hasQuorum(from, to))
        || (service == Service.DB && 2 * present(from, to).count() < hosts.size())
        || (service == Service.DB
            && !hasQuorum(from, to)
            && had(Step.ALL, Set.of(Kind.ROUTER), from, to))
        || (present(from, to).count() < 2 && had(Step.ALL, Set.of(Kind.ROUTER), from, to));
  }

  /** Whether one host was present, healthy and undrained all that time. */
  boolean hasFitHost(Service service, double from, double to) {
    return hosts.stream().anyMatch(host -> isFit(host, service, from, to));
  }

  boolean isFit(String host, Service service, double from, double to) {
    return isPresent(host, from, to)
        && of(host, from, to)
            .noneMatch(each -> unfits(each.kind(), service) || delaysRecovery(each, service));
  }

  /** The lab's firewall also drops the checks, and a recovery needs two that pass. */
  private boolean delaysRecovery(Episode fault, Service service) {
    return fault.kind() == Kind.FIREWALL
        && of(fault.host(), fault.from() - 2 * Timers.CHECK_INTERVAL, fault.from())
            .anyMatch(each -> each.kind() != Kind.DRAIN && unfits(each.kind(), service));
  }

  private Stream<String> present(double from, double to) {
    return hosts.stream().filter(host -> isPresent(host, from, to));
  }

  /** Whether the host's speaker ran and was in touch with the others all that time. */
  boolean isPresent(String host, double from, double to) {
    return !had(host, ENDED, from, to) && !wasUnheard(host, from, to);
  }

  /** Whether the host's speaker lived, but was out of touch at some time. */
  boolean wasUnheard(String host, double from, double to) {
    return had(host, UNHEARD, from, to);
  }

  /** Whether a fault of the host itself, at some time in the span, may cost it the service. */
  boolean mayLose(String host, Service service, double from, double to) {
    return of(host, from, to).anyMatch(each -> costs(each, service));
  }

  /** Whether some host may have lost an IP until then, or the list of IPs has changed. */
  boolean mayBeUneven(double until) {
    return episodes.stream()
        .filter(each -> each.from() <= until)
        .anyMatch(
            each ->
                each.kind() == Kind.EDIT
                    || Stream.of(Service.values()).anyMatch(service -> costs(each, service)));
  }

  /** Whether the host was no candidate for the service at some time until then. */
  boolean wasAway(String host, Service service, double until) {
    return !isPresent(host, 0, until) || mayLose(host, service, 0, until);
  }

  /** How often the host or one of its checks has failed, at most. */
  long failures(String host) {
    return episodes.stream()
        .filter(each -> each.kind() == Kind.SHARED || each.strikes(host))
        .filter(each -> each.kind() != Kind.FIREWALL || outlasts(each, Timers.STALL_GRACE))
        .count();
  }

  /** Whether the host of a connection lost it by a fault of its own. */
  boolean explains(Break broken) {
    return of(broken.host(), broken.opened(), broken.at())
        .anyMatch(
            each ->
                each.kind() == Kind.POWER
                    || each.kind() == Kind.WEB
                    || (CUT_OFF.contains(each.kind()) && each.seconds() >= CUT_SECONDS));
  }

  private boolean costs(Episode episode, Service service) {
    return switch (episode.kind()) {
      case POWER, CABLE, PORT, STOP -> true;
      case DRAIN, WEB, DB -> unfits(episode.kind(), service);
      // In a pair neither side is a majority, and the owner still answers on the segment.
      case DATAGRAMS -> hosts.size() > 2;
      case STALL -> outlasts(episode, Timers.STALL_GRACE) || allOthersHad(ENDED, episode);
      case CRASH -> outlasts(episode, Timers.RESTART_GRACE) || allOthersHad(ENDED, episode);
      // Speakers that restart together store the owners in a file.
      case RESTART -> outlasts(episode, Timers.RESTART_GRACE) || allOthersHad(FORGOT, episode);
      case FIREWALL -> outlasts(episode, Timers.STALL_GRACE);
      case SWITCH, ROUTER, SHARED, EDIT, KEYS -> false;
    };
  }

  /** The IPs may move in the last timeout of a grace, which began at the last heartbeat. */
  private boolean outlasts(Episode absence, double grace) {
    return lateness.deadline(absence.to(), Timers.TIMEOUT + Timers.HEARTBEAT)
        >= absence.from() + grace;
  }

  /** A grace needs another speaker that lives through it; one that starts finds the IP unserved. */
  private boolean allOthersHad(Set<Kind> kinds, Episode absence) {
    return hosts.stream()
        .filter(host -> !host.equals(absence.host()))
        .allMatch(host -> had(host, kinds, absence.from(), absence.to()));
  }

  static boolean unfits(Kind kind, Service service) {
    return kind == Kind.DRAIN
        || (kind == Kind.WEB && service == Service.WEB)
        || (kind == Kind.DB && service == Service.DB);
  }

  private boolean had(String host, Set<Kind> kinds, double from, double to) {
    return of(host, from, to).anyMatch(each -> kinds.contains(each.kind()));
  }

  private Stream<Episode> of(String host, double from, double to) {
    return episodes.stream().filter(each -> each.strikes(host) && each.touches(from, to));
  }
}
