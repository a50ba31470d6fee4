package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Commands.Command;
import dev.starling.core.absence.primary.protocol.KnownHost.Contact;
import dev.starling.core.absence.primary.protocol.Model.Fault;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** One host of the {@link World}: its speaker, its disk, its application and its cable. */
final class ModelHost implements Cloneable {
  /** The speaker, and the machine below it. */
  enum Life {
    OFF,
    /** The host runs without a speaker. */
    ENDED,
    RUNNING,
    /** The speaker hands over, and then ends. */
    STOPPING,
    /** The speaker tells its peers that it restarts, and then ends. */
    RESTARTING,
    HUNG,
    PAUSED
  }

  /** A command that fails each time. */
  record Broken(Command command, Fault how) {}

  /** What the speaker knows of one peer. */
  record Known(Contact contact, @Nullable ReplicaReport report, int hostTicks, int speakerTicks) {
    static final Known NOTHING = new Known(Contact.MISSING, null, 0, 0);

    Known with(Contact next) {
      ReplicaReport kept =
          next == Contact.JOINING && report != null ? report.afterReturn() : report;
      return new Known(next, kept, 0, 0);
    }

    boolean isMember() {
      return contact == Contact.MEMBER || contact == Contact.JOINING;
    }
  }

  final int index;
  final String name;

  /** The host whose machine has this name, if it was renamed. */
  int renamedTo = -1;

  /** The peers in the host's file, and those that its speaker keeps beside them, as bits. */
  int listed;

  int kept;
  boolean hasService;
  Life life = Life.OFF;
  @Nullable Decision last;
  Known[] known;
  Memory stored = Memory.NONE;
  Command running = Command.NONE;
  int tokens;

  /** The ticks that a hung or paused speaker has missed. */
  int missedTicks;

  /** Whether the speaker has just ended for a planned restart, and whether as the primary. */
  boolean restartFile;

  boolean restartsAsPrimary;

  boolean diskHangs;
  boolean diskFails;
  boolean witnessSilent;
  boolean drained;
  boolean healthy = true;
  boolean replicationBroken;
  boolean writable;

  /** Whether clients have reached the application since it became writable. */
  boolean hasClients;

  /** Whether each commit waits for a standby. */
  boolean waits;

  /** The command that fails, and how; null if all work. */
  @Nullable Broken broken;

  /** Whether the application has everything up to the last change of the primary. */
  boolean current = true;

  /** For how long the primary has had writes that this host did not copy. */
  int behindTicks;

  /** Whether it could not demote itself while it was cut off, which only a fence makes safe. */
  boolean excused;

  ModelHost(int index, int hosts) {
    this.index = index;
    name = "n" + (index + 1);
    known = new Known[hosts];
    Arrays.fill(known, Known.NOTHING);
  }

  boolean isAwake() {
    return life == Life.RUNNING || life == Life.STOPPING || life == Life.RESTARTING;
  }

  boolean kernelRuns() {
    return life != Life.OFF && life != Life.PAUSED;
  }

  Role role() {
    return last == null ? Role.STANDBY : last.state().role();
  }

  boolean lists(ModelHost peer) {
    return (listed >> peer.index & 1) != 0;
  }

  /** Whether the speaker counts the peer as a host of the cluster. */
  boolean counts(ModelHost peer) {
    return lists(peer) || known[peer.index].isMember() || (kept >> peer.index & 1) != 0;
  }

  void setWritable(boolean is) {
    writable = is;
    hasClients &= is;
  }

  void store(Memory memory) {
    stored = memory;
    diskFails = false;
  }

  void endSpeaker(Life next) {
    life = next;
    running = Command.NONE;
    // The term file names the hosts that have counted.
    kept |= last == null ? 0 : listed;
    for (int peer = 0; peer < known.length; peer++) {
      kept |= peer != index && known[peer].isMember() ? 1 << peer : 0;
    }
    last = null;
    missedTicks = 0;
    witnessSilent = false;
    diskFails = false;
    Arrays.fill(known, Known.NOTHING);
  }

  void cutPower() {
    endSpeaker(Life.OFF);
    setWritable(false);
    restartFile = false;
    restartsAsPrimary = false;
    stored = stored.withToken(0);
  }

  /** Returns a number that is equal for equal hosts. */
  int key(ToIntFunction<Object> numbers) {
    int bits = 0;
    for (boolean flag :
        new boolean[] {
          restartFile, restartsAsPrimary, diskHangs, diskFails, witnessSilent, drained, hasService,
          healthy, replicationBroken, writable, hasClients, waits, current, excused
        }) {
      bits = 2 * bits + (flag ? 1 : 0);
    }
    int decision = last == null ? -1 : numbers.applyAsInt(last);
    return numbers.applyAsInt(
        List.of(
            life,
            decision,
            List.of(known),
            stored,
            running,
            tokens,
            missedTicks,
            behindTicks,
            String.valueOf(broken),
            List.of(renamedTo, listed, kept),
            bits));
  }

  ModelHost copy() {
    try {
      var copy = (ModelHost) super.clone();
      copy.known = known.clone();
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }
}
