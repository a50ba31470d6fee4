package dev.starling.chaos.bench;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Posix;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One fault, prepared so that it strikes at once, and its undoing. */
final class Blow implements AutoCloseable {
  private final Bed bed;
  private final BenchFault fault;
  private final String victim;
  private final List<Long> processIds;
  private final @Nullable Command command;
  private boolean powerless;

  /** Prepares {@code fault} for the node {@code victim}. */
  Blow(Bed bed, BenchFault fault, String victim) {
    this.bed = bed;
    this.fault = fault;
    this.victim = victim;
    this.processIds =
        fault == BenchFault.RETURN ? List.of() : bed.installation().processIds(victim);
    this.command =
        switch (fault) {
          case POWEROFF, FIRSTCUT, CUT -> bed.network().armPorts();
          case ONEWAY -> bed.network().armRules();
          case KILL, FREEZE, SIGTERM, RETURN, APP -> null;
        };
  }

  /** Lets the fault happen and returns the moment before. */
  long strike() {
    return switch (fault) {
      case KILL -> {
        // Stopped first: keepalived's child would resign if it outlived its parent for a moment.
        long nanos = signalAll(Posix.SIGSTOP);
        signalAll(Posix.SIGKILL);
        yield nanos;
      }
      case FREEZE -> signalAll(Posix.SIGSTOP);
      case CUT -> fire(Network.cut(victim));
      case ONEWAY -> fire(Network.mute(victim));
      case POWEROFF, FIRSTCUT -> {
        // The cable first: a kernel without power sends no word about its closed ports.
        long nanos = fire(Network.cut(victim));
        // The processes end later. That takes the kernel milliseconds on the survivors' cores,
        // which a real dead machine does not use.
        signalAll(Posix.SIGSTOP);
        powerless = true;
        yield nanos;
      }
      case APP -> bed.application(victim).kill();
      case SIGTERM -> bed.installation().signalMain(victim, Posix.SIGTERM);
      case RETURN -> {
        bed.installation().awaitEnd(victim, processIds);
        yield bed.installation().start(victim);
      }
    };
  }

  /** Undoes the fault and returns the moment before; a planned end is undone by the return. */
  long mend() {
    return switch (fault) {
      case KILL -> {
        bed.installation().awaitEnd(victim, processIds);
        yield bed.installation().start(victim);
      }
      case POWEROFF -> {
        endPowerless();
        bed.installation().awaitEnd(victim, processIds);
        bed.installation().site(victim).prepare();
        long nanos = bed.network().heal();
        bed.installation().start(victim);
        yield nanos;
      }
      case CUT, ONEWAY -> bed.network().heal();
      case FREEZE -> signalAll(Posix.SIGCONT);
      case APP -> bed.application(victim).restart();
      case SIGTERM, RETURN, FIRSTCUT -> System.nanoTime();
    };
  }

  @Override
  public void close() {
    endPowerless();
    if (command != null) {
      command.close();
    }
  }

  private void endPowerless() {
    if (powerless) {
      powerless = false;
      signalAll(Posix.SIGKILL);
    }
  }

  private long signalAll(int signal) {
    long nanos = System.nanoTime();
    processIds.forEach(pid -> Posix.signal(pid, signal));
    return nanos;
  }

  private long fire(String input) {
    if (command == null) {
      throw new IllegalStateException(fault + " was not armed");
    }
    long nanos = command.fire(input);
    command.finish();
    return nanos;
  }
}
