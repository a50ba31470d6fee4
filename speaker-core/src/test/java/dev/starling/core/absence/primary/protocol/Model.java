package dev.starling.core.absence.primary.protocol;

import java.util.EnumSet;
import java.util.Set;

/**
 * What a run of the {@link Checker} explores.
 *
 * @param hosts how many there are
 * @param candidates how many of them have the service; the others only vote
 * @param faults the most faults in one history. Repairs are free
 * @param off the rules that the model keeps from working, to show that the checker can fail
 */
record Model(
    int hosts,
    int candidates,
    int faults,
    Set<Fault> alphabet,
    Set<Option> options,
    Set<Rule> off) {
  /** The faults. Each strikes one host, or its side of the network. */
  enum Fault {
    POWER_CUT,
    STOP,
    RESTART,
    CRASH,
    HANG,
    /** The whole virtual machine pauses. */
    PAUSE,
    DEAD_PORT,
    /** The host's peers still reach it on a second network. */
    DEAD_PORT_OF_TWO,
    /** Only the speakers' datagrams are lost, as when a routed pair's private network fails. */
    FIREWALL,
    /** The host is split from the others, and its side gets a router of its own by VRRP. */
    SPLIT,
    /** The same, but the others get the new router. */
    SPLIT_WITH_ROUTER,
    /** Each host reaches only the router. */
    ISOLATED_PORTS,
    WITNESS_DIES,
    DISK_HANGS,
    /** The running command fails until it is repaired, and has done none of its work. */
    COMMAND_FAILS_EARLY,
    /** The same, but it has ended the replication, or has left only the open sessions. */
    COMMAND_FAILS_MIDWAY,
    /** The same, but it has done all of its work. */
    COMMAND_FAILS_LATE,
    APPLICATION_DIES,
    /** The application fails its checks, and its open sessions write on. */
    APPLICATION_HANGS,
    REPLICATION_BREAKS,
    DRAIN,
    /** The host is reinstalled, and has neither its terms nor its data. */
    EMPTY_DISK,
    /** The host is restored from a backup of the first term. */
    OLD_DISK,
    /** An edit takes the service out of the host's file. */
    SERVICE_REMOVED,
    /** An edit takes the next host out of this one's file. */
    PEER_REMOVED,
    /** An edit adds the spare host to this one's file. The other files follow one by one. */
    PEER_ADDED,
    /** The host restarts with the spare name. The other files follow one by one. */
    RENAME
  }

  /** The settings, and the start. */
  enum Option {
    FENCE,
    STANDBY_CHECK,
    /** The application waits for its standby, unless {@code onStandbyChange} ends that. */
    SYNCHRONOUS,
    /** The service has {@code replicated: false}. */
    SHARED_DISK,
    /** The last host is in no file at first. */
    SPARE,
    /** n1 is the primary by hand, and the speakers and their service have yet to come. */
    NEW_SERVICE,
    /** The service has {@code prefer: [n1]}. Without it, a new service ranks n1 last. */
    PREFER
  }

  enum Rule {
    MEMORY,
    PROOF,
    TIE,
    STAY,
    FITNESS,
    /** Without it, a standby without a standby check is fit whenever it is healthy. */
    EVIDENCE,
    /** Without it, a host that has no record decides as if there had been no primary. */
    RECORD,
    /** Without it, a failed check ends a failed demotion. */
    DEMOTION,
    /** Without it, the IP answers from the start of {@code onClaim}. */
    IP_LAST,
    /** Without it, an edit of the peers makes a host forget one. */
    ROSTER,
    /** Without it, the primary goes on alone while its standby still counts as fit. */
    ONLY_COPY
  }

  /** A service that follows the guide, with every fault that needs no spare host. */
  static Model of(int hosts, int faults) {
    Set<Fault> all = EnumSet.complementOf(EnumSet.of(Fault.PEER_ADDED, Fault.RENAME));
    return new Model(
        hosts, hosts, faults, all, Set.of(Option.STANDBY_CHECK, Option.PREFER), Set.of());
  }

  Model only(Fault first, Fault... others) {
    return new Model(hosts, candidates, faults, EnumSet.of(first, others), options, off);
  }

  Model except(Fault first, Fault... others) {
    Set<Fault> fewer = EnumSet.copyOf(alphabet);
    fewer.removeAll(EnumSet.of(first, others));
    return new Model(hosts, candidates, faults, fewer, options, off);
  }

  Model withVoter() {
    return new Model(hosts, hosts - 1, faults, alphabet, options, off);
  }

  Model with(Option first, Option... others) {
    Set<Option> more = EnumSet.of(first, others);
    more.addAll(options);
    return new Model(hosts, candidates, faults, alphabet, more, off);
  }

  Model without(Option option) {
    Set<Option> fewer = EnumSet.copyOf(options);
    fewer.remove(option);
    return new Model(hosts, candidates, faults, alphabet, fewer, off);
  }

  /** Without the check, no host can know that a healthy standby has stopped replicating. */
  Model withoutStandbyCheck() {
    return without(Option.STANDBY_CHECK).except(Fault.REPLICATION_BREAKS);
  }

  Model without(Rule rule) {
    return new Model(hosts, candidates, faults, alphabet, options, Set.of(rule));
  }

  boolean has(Option option) {
    return options.contains(option);
  }

  boolean fences() {
    return has(Option.FENCE);
  }

  boolean lacks(Rule rule) {
    return off.contains(rule);
  }
}
