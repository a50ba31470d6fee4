package dev.starling.chaos.history.stage;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.histories.script.Kind;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * Injects the faults of speakers and of the network into any lab. Faults of different targets may
 * run at the same time. {@link Faults} adds those of a {@link Stage}.
 */
public record LabFaults(Network network, SpeakerFiles files, Function<String, Speaker> speakers) {
  private static final Duration EXIT_LIMIT = Duration.ofSeconds(20);
  private static final String DROP_DATAGRAMS =
      """
      table inet datagrams {
        chain in {
          type filter hook input priority 0;
          udp dport 7946 drop
          udp sport 7946 drop
        }
      }
      """;

  /** A fault that began at {@code nanos}, and lasts until {@code undo} runs. */
  public record Begun(long nanos, Runnable undo) {
    /** Strikes at once. */
    public static Begun of(Runnable strike, Runnable undo) {
      long nanos = System.nanoTime();
      strike.run();
      return new Begun(nanos, undo);
    }

    long hold(Duration time) {
      Patience.pause(time.toMillis());
      undo.run();
      return nanos;
    }
  }

  /** Injects the fault, undoes it after {@code time}, and returns the moment at which it began. */
  long inject(Kind kind, String host, Duration time) {
    return switch (kind) {
      case FIREWALL -> network.reloadFirewall(host, time);
      case SWITCH -> network.pauseSwitch(time);
      default -> begin(kind, host).hold(time);
    };
  }

  /** Begins a fault that needs no duration in advance. */
  public Begun begin(Kind kind, String host) {

    return switch (kind) {
      case POWER -> cutPower(host);
      case CABLE ->
          new Begun(
              network.onSwitch(Network.cut(host)), () -> network.onSwitch(Network.join(host)));
      case PORT -> rule(Network.mute(host) + Network.deafen(host));
      case DATAGRAMS ->
          Begun.of(
              () -> nft(host, DROP_DATAGRAMS), () -> nft(host, "delete table inet datagrams\n"));
      case STOP -> end(host, Posix.SIGTERM);
      case CRASH -> end(host, Posix.SIGKILL);
      case RESTART -> end(host, Posix.SIGUSR1);
      case STALL -> new Begun(signal(host, Posix.SIGSTOP), () -> signal(host, Posix.SIGCONT));
      case DRAIN -> new Begun(drain(host, true), () -> drain(host, false));
      case FIREWALL, SWITCH, KEYS, EDIT, WEB, DB, SHARED, ROUTER ->
          throw new IllegalArgumentException(kind + " needs a duration or a stage");
    };
  }

  /** The cable first: a kernel without power reports no closed port. */
  private Begun cutPower(String host) {
    Begun cable = begin(Kind.CABLE, host);
    Begun crash = end(host, Posix.SIGKILL);
    return new Begun(
        cable.nanos(),
        () -> {
          cable.undo().run();
          crash.undo().run();
        });
  }

  /** Adds elements to the sets of the switch, such as {@link Network#mute}. */
  public Begun rule(String additions) {
    String deletions = additions.replace("add element", "delete element");
    return new Begun(network.rule(additions), () -> network.rule(deletions));
  }

  private Begun end(String host, int signal) {
    Speaker speaker = speakers.apply(host);
    long nanos = speaker.end(signal);
    speaker.awaitEnd(EXIT_LIMIT);
    return new Begun(nanos, speaker::startAgain);
  }

  private long drain(String host, boolean drain) {
    files.configure(host, files.settings(host).withDrain(drain));
    return signal(host, Posix.SIGHUP);
  }

  private long signal(String host, int signal) {
    return speakers.apply(host).signal(signal);
  }

  private void nft(String host, String rules) {
    Command.run(network.node(host).command(List.of("nft", "-f", "-")), rules);
  }
}
