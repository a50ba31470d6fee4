package dev.starling.chaos.history.judge;

import static dev.starling.chaos.history.judge.Allowance.after;
import static dev.starling.chaos.history.judge.Allowance.during;

import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Setup.Option;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Which faults explain that an IP's requests failed, or that no host answered ARP or NDP for it.
 */
final class OutageCauses {
  private static final Set<Kind> UNATTENDED = Set.of(Kind.STALL, Kind.CRASH, Kind.RESTART);

  private final Observations seen;
  private final Excuses excuses;
  private final Setup setup;
  private final Service service;
  private final Spell spell;
  private final List<Allowance> allowed = new ArrayList<>();

  /** The hosts to which clients were sent. A fault of another host starts no outage. */
  private final Set<String> servers = new HashSet<>();

  private OutageCauses(Observations seen, Excuses excuses, String ip, Spell spell) {
    this.seen = seen;
    this.excuses = excuses;
    this.setup = seen.setup();
    this.service = Service.of(ip);
    this.spell = spell;
    servers.addAll(spell.before().hosts());
    seen.repliesFor(ip).stream()
        .filter(each -> each.at() >= spell.before().at() && each.at() < spell.to())
        .forEach(each -> servers.addAll(each.hosts()));
  }

  /** The causes of failed requests. These clients know a MAC address, and need no speaker. */
  static List<Allowance> ofRequests(Observations seen, Excuses excuses, String ip, Spell dead) {
    var causes = new OutageCauses(seen, excuses, ip, dead);
    boolean balanced = causes.setup.isBalanced(causes.service);
    if (balanced) {
      causes.servers.addAll(causes.setup.hosts());
    }
    causes.addFaults();
    boolean drains =
        balanced || (causes.service == Service.WEB && causes.setup.has(Option.WEB_DRAINS));
    if (causes.moves() && !drains) {
      causes.allowed.add(after(Excuse.OF_A_REQUEST_ACROSS_A_MOVE, dead.from(), 0));
    }
    causes.addStalledMachine(Timers.TIMEOUT);
    return causes.allowed;
  }

  /** The causes of unanswered questions, which only new clients notice. */
  static List<Allowance> ofQuestions(Observations seen, Excuses excuses, String ip, Spell silent) {
    var causes = new OutageCauses(seen, excuses, ip, silent);
    if (causes.moves()) {
      causes.allowed.add(after(Excuse.IN_A_HANDOVER, silent.from(), Timers.KERNEL));
    }
    seen.episodes().forEach(causes::addSilence);
    seen.episodes().forEach(causes::addWithdrawnAlert);
    causes.addFaults();
    if (!excuses.hasQuorum(excuses.recentSince(silent.from()), silent.from())) {
      causes.allowed.add(after(Excuse.WHILE_A_LONE_OWNER_PROBES, silent.from(), Timers.FAILOVER));
    }
    silent.samples().forEach(each -> causes.addAbsentSpeakers(each.at()));
    // A lease may have only half of the timeout left when a delay begins.
    causes.addStalledMachine(Timers.TIMEOUT / 2);
    return causes.allowed;
  }

  /** {@link MoveRules} judges whether the move has a cause. */
  private boolean moves() {
    return !spell.after().hosts().isEmpty()
        && !spell.before().hosts().isEmpty()
        && !spell.after().hosts().equals(spell.before().hosts());
  }

  private boolean strikesAServer(Episode fault) {
    return !fault.kind().strikesOneHost() || servers.stream().anyMatch(fault::strikes);
  }

  private boolean mustMove() {
    double since = excuses.recentSince(spell.from());
    return servers.stream().anyMatch(host -> excuses.mayLose(host, service, since, spell.to()));
  }

  private void addFaults() {
    List<Episode> others = new ArrayList<>(seen.episodes());
    if (service == Service.DB) {
      seen.episodes().forEach(this::addTakeover);
    }
    for (Episode fault : seen.episodes()) {
      if (strikesAServer(fault)) {
        boolean explained = isStartExplained();
        addFault(fault);
        if (explained != isStartExplained() || servers.stream().allMatch(fault::strikes)) {
          others.remove(fault);
        }
      }
    }
    boolean mustMove = mustMove();
    if (mustMove && isStartExplained()) {
      others.forEach(this::addSecondFault);
    }
    for (Sample sample : spell.samples()) {
      double from =
          excuses.recentSince(sample.at()) - (service == Service.DB ? Timers.TAKEOVER : 0);
      if (excuses.lacksQuorumOrWitness(service, from, sample.at())
          || (mustMove && !excuses.hasFitHost(service, from, sample.at()))) {
        allowed.add(after(Excuse.WITHOUT_A_FIT_HOST, sample.at(), 0));
      } else if (service == Service.DB && mustMove && awaitsTheLastPrimary(from, sample.at())) {
        allowed.add(after(Excuse.UNTIL_THE_PRIMARY_IS_BACK, sample.at(), 0));
      }
    }
  }

  /**
   * No standby is promoted while the primary's host answers without a speaker. Nor is one that may
   * have missed a promotion, because it was away or had lost the witness of a tie.
   */
  private boolean awaitsTheLastPrimary(double from, double at) {
    if (servers.stream().anyMatch(host -> excuses.isFit(host, service, from, at))) {
      return false;
    }
    double since = excuses.recentSince(spell.from()) - Timers.TAKEOVER;
    boolean unattended =
        seen.episodes().stream()
            .filter(it -> strikesAServer(it) && it.touches(from, at))
            .anyMatch(it -> UNATTENDED.contains(it.kind()));
    boolean lostWitness = occurred(Kind.ROUTER, since, at) || occurred(Kind.SWITCH, since, at);
    return unattended
        || (lostWitness && !excuses.hasQuorum(since, at))
        || !excuses.hasFitHost(service, since, at);
  }

  /** The database waits for the old primary's demotion, and for each host that falls silent. */
  private void addTakeover(Episode fault) {
    boolean ofPrimary = strikesAServer(fault);
    double delay = Timers.TAKEOVER + failover(fault) + Timers.PROMOTION;
    double wait =
        switch (fault.kind()) {
          case POWER, CABLE, PORT, SWITCH -> delay;
          case STALL, DATAGRAMS, FIREWALL ->
              fault.seconds() > Timers.STALL_GRACE - Timers.FAILOVER
                  ? Timers.STALL_GRACE + delay
                  : 0;
          default -> 0;
        };
    if (wait > 0 && ofPrimary) {
      // A primary that returns within the delay also gets the time to settle.
      double until = fault.from() + wait;
      double settled = fault.to() < until + Timers.HEAD_START ? fault.to() + Timers.HEAD_START : 0;
      until = Math.max(until, settled);
      allowed.add(new Allowance(Excuse.IN_A_TAKEOVER_DELAY, fault.from(), until, 0));
    }
    if (!mustMove()) {
      return;
    }
    if (!ofPrimary && fault.kind().strikesOneHost() && !Excuses.unfits(fault.kind(), service)) {
      double until = Math.max(fault.from() + Math.max(wait, delay), fault.to() + Timers.TAKEOVER);
      allowed.add(new Allowance(Excuse.IN_A_TAKEOVER_DELAY, fault.from(), until, 0));
    } else if (ofPrimary && (fault.kind() == Kind.STOP || Excuses.unfits(fault.kind(), service))) {
      double check = fault.kind() == Kind.DB ? Timers.CHECK_INTERVAL : 0;
      allowed.add(
          after(
              Excuse.UNTIL_A_DEMOTION_HAS_ENDED,
              spell.from(),
              check + Timers.DEMOTION + Timers.KERNEL));
    }
  }

  private boolean isStartExplained() {
    return allowed.stream().anyMatch(each -> each.covers(spell.from(), seen.lateness()));
  }

  private void addFault(Episode fault) {
    switch (fault.kind()) {
      case POWER -> {
        allowed.add(after(Excuse.IN_A_FAILOVER, fault.from(), failover(fault)));
        addDoubt(fault);
      }
      case CABLE, PORT -> {
        allowed.add(after(Excuse.IN_A_FAILOVER, fault.from(), failover(fault)));
        allowed.add(after(Excuse.AS_A_PARTITION_HEALS, fault.to(), Timers.HEALING));
        addDoubt(fault);
      }
      case WEB, DB -> {
        if (Excuses.unfits(fault.kind(), service)) {
          allowed.add(
              after(
                  Excuse.UNTIL_A_CHECK_FAILS, fault.from(), Timers.CHECK_INTERVAL + Timers.KERNEL));
        }
      }
      case FIREWALL, SWITCH -> {
        allowed.add(during(Excuse.WHILE_PACKETS_ARE_DROPPED, fault, 0));
        if (fault.kind() == Kind.SWITCH
            && (fault.seconds() > Timers.SWITCH_PAUSE
                || excuses.wasAnyCutOff(fault.from(), fault.to()))) {
          allowed.add(after(Excuse.IN_A_HEAD_START, fault.to(), Timers.HEAD_START));
        }
      }
      // The host serves on until another has the IP.
      case STOP, CRASH, RESTART, STALL, DRAIN, DATAGRAMS -> {}
      case ROUTER, SHARED, EDIT, KEYS -> {}
    }
  }

  /** A side without a quorum waits a second timeout, and so does the successor of a unique IP. */
  private double failover(Episode fault) {
    boolean minority = setup.hostCount() > 2 && !excuses.hasQuorum(fault.from(), fault.from());
    return Timers.FAILOVER + (minority || setup.isUnique(service) ? Timers.TIMEOUT : 0);
  }

  /** A pair's standby cannot tell a host that fails in a stall grace from a pause of the switch. */
  private void addDoubt(Episode fault) {
    if (setup.hostCount() == 2 && occurred(Kind.FIREWALL, fault.from(), fault.from())) {
      allowed.add(
          after(Excuse.IN_A_HEAD_START, fault.from(), failover(fault) + Timers.SHORT_HEAD_START));
    }
  }

  /** Another host may be the successor, or the move may wait for its acknowledgement. */
  private void addSecondFault(Episode fault) {
    if (!fault.touches(spell.from(), spell.to())) {
      return;
    }
    double from = Math.max(fault.from(), spell.from());
    Excuse excuse = Excuse.PROLONGED_BY_A_SECOND_FAULT;
    switch (fault.kind()) {
      case CABLE, PORT ->
          allowed.add(after(excuse, fault.from(), Timers.TIMEOUT + failover(fault)));
      case POWER, STOP, STALL, CRASH, RESTART, DATAGRAMS, FIREWALL, SWITCH ->
          allowed.add(after(excuse, from, Timers.HANDOVER + failover(fault)));
      default -> {}
    }
  }

  private void addSilence(Episode fault) {
    boolean ofOwner = strikesAServer(fault);
    switch (fault.kind()) {
      case STALL, CRASH, RESTART -> {
        if (ofOwner || mayStallAProxy(fault)) {
          allowed.add(after(Excuse.UNTIL_A_PEER_ANSWERS, fault.from(), failover(fault)));
        }
        if (fault.kind() == Kind.STALL
            && moves()
            && Math.abs(fault.from() - spell.from()) < Timers.TIMEOUT) {
          // A move that has just begun waits for the stalled speaker's acknowledgement.
          double until = Math.min(fault.to(), fault.from() + Timers.HANDOVER);
          allowed.add(new Allowance(Excuse.IN_A_HANDOVER, fault.from(), until, Timers.KERNEL));
        }
        if (fault.kind() == Kind.STALL && !ofOwner && setup.hostCount() == 2) {
          addUnrenewedLease(fault);
        }
        // A standby cannot answer for an owner that is outside its view.
        boolean cutOff = excuses.wasAnyCutOff(fault.from(), spell.from());
        boolean hidden =
            fault.kind() == Kind.STALL
                ? cutOff
                : beginsBeforeAMerge(fault) || (cutOff && setup.hostCount() == 2);
        if (ofOwner && hidden) {
          double until = Math.min(fault.to(), spell.from() + Timers.STALL_GRACE);
          allowed.add(new Allowance(Excuse.IN_A_HEAD_START, fault.from(), until, failover(fault)));
        }
      }
      case SWITCH -> allowed.add(during(Excuse.WITHOUT_A_LEASE, fault, Timers.TIMEOUT));
      case FIREWALL, DATAGRAMS -> {
        if (ofOwner) {
          double until = Math.min(fault.to(), fault.from() + Timers.STALL_GRACE);
          // Unless a service is unique, the replies of the peers' kernels renew the lease.
          double from = setup.has(Option.DB_UNIQUE) ? fault.from() : until - Timers.TIMEOUT;
          allowed.add(new Allowance(Excuse.WITHOUT_A_LEASE, from, until, failover(fault)));
        } else if (setup.hostCount() == 2 && fault.seconds() > Timers.STALL_GRACE) {
          // The owner evicts its only standby. Its lease ends just before that.
          double from = fault.from() + Timers.STALL_GRACE - 2 * Timers.HEARTBEAT;
          allowed.add(after(Excuse.WHILE_A_LONE_OWNER_PROBES, from, Timers.FAILOVER));
        }
      }
      default -> {}
    }
  }

  /** A stalled peer cannot renew a lease that a pause has ended, so the owner goes on alone. */
  private void addUnrenewedLease(Episode stall) {
    for (Episode pause : seen.episodes()) {
      if (pause.kind() == Kind.SWITCH && stall.touches(pause.to(), pause.to() + Timers.HEARTBEAT)) {
        allowed.add(after(Excuse.WHILE_A_LONE_OWNER_PROBES, pause.to(), Timers.FAILOVER));
      }
    }
  }

  /** Observers alert in a pause without a witness, and when a deaf one sees a handover. */
  private void addWithdrawnAlert(Episode fault) {
    boolean alerts =
        switch (fault.kind()) {
          case SWITCH -> occurred(Kind.ROUTER, excuses.recentSince(fault.from()), fault.to());
          case FIREWALL, DATAGRAMS -> occurred(Kind.STOP, fault.from(), fault.to());
          default -> false;
        };
    if (alerts) {
      allowed.add(after(Excuse.AFTER_A_WITHDRAWN_ALERT, fault.to(), Timers.WITHDRAWN_ALERT));
    }
  }

  private boolean occurred(Kind kind, double from, double to) {
    return seen.episodes().stream().anyMatch(it -> it.kind() == kind && it.touches(from, to));
  }

  private boolean mayStallAProxy(Episode fault) {
    return fault.kind() == Kind.STALL
        && seen.episodes().stream()
            .filter(it -> it.kind() == Kind.CRASH || it.kind() == Kind.RESTART)
            .anyMatch(it -> strikesAServer(it) && it.touches(fault.from(), fault.from()));
  }

  private boolean beginsBeforeAMerge(Episode fault) {
    return occurred(Kind.SWITCH, fault.from() - Timers.TIMEOUT, fault.from());
  }

  /** New clients wait while no speaker runs, and beside a unique service while most are stalled. */
  private void addAbsentSpeakers(double at) {
    double from = at - Timers.FAILOVER - seen.lateness().within(at - Timers.FAILOVER, at);
    if (setup.hosts().stream().noneMatch(host -> excuses.isPresent(host, from, at))
        || (setup.has(Option.DB_UNIQUE) && !excuses.hasHearingQuorum(from, at))) {
      allowed.add(after(Excuse.WITH_TOO_FEW_SPEAKERS, at, 0));
    }
  }

  /** A delay of that length is a fault of its own, although no script has asked for it. */
  private void addStalledMachine(double seconds) {
    double from = spell.from();
    if (seen.lateness().within(from - Timers.TIMEOUT, from + Timers.TIMEOUT) >= seconds) {
      allowed.add(after(Excuse.ON_A_STALLED_MACHINE, from, Timers.TIMEOUT));
    }
  }
}
