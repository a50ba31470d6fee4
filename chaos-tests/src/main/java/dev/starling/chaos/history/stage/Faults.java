package dev.starling.chaos.history.stage;

import dev.starling.chaos.history.script.Kind;
import dev.starling.chaos.history.script.Service;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.observe.TcpServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Injects faults into a stage. Faults of different targets may run at the same time. */
public final class Faults {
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

  private final Stage stage;
  private final Network network;
  private final AtomicBoolean extraIp = new AtomicBoolean();

  /** Faults for {@code stage}. */
  public Faults(Stage stage) {
    this.stage = stage;
    this.network = stage.network();
  }

  /**
   * Injects the fault, undoes it after {@code time}, and returns when a new speaker has settled.
   */
  public void inject(Kind kind, String host, Duration time) {
    switch (kind) {
      case POWER -> cutPower(host, time);
      case CABLE -> pullCable(host, time);
      case ROUTER -> pullCable(Stage.ROUTER, time);
      case PORT ->
          hold(
              () -> network.rule(Network.mute(host) + Network.deafen(host)),
              time,
              () -> network.rule(Network.restore(host)));
      case DATAGRAMS ->
          hold(
              () -> stage.host(host).nft(DROP_DATAGRAMS),
              time,
              () -> stage.host(host).nft("delete table inet datagrams\n"));
      case FIREWALL -> network.reloadFirewall(host, time);
      case SWITCH -> network.pauseSwitch(time);
      case STOP -> endSpeaker(stage.host(host), Posix.SIGTERM, time);
      case CRASH -> endSpeaker(stage.host(host), Posix.SIGKILL, time);
      case RESTART -> endSpeaker(stage.host(host), Posix.SIGUSR1, time);
      case STALL ->
          hold(
              () -> stage.host(host).speaker().signal(Posix.SIGSTOP),
              time,
              () -> stage.host(host).speaker().signal(Posix.SIGCONT));
      case DRAIN -> hold(stage.host(host)::drain, time, stage.host(host)::undrain);
      case WEB -> stopServer(stage.host(host).server(Service.WEB), time);
      case DB -> stopServer(stage.host(host).server(Service.DB), time);
      case SHARED -> stopServer(stage.shared(), time);
      case EDIT -> edit(time);
      case KEYS -> rotateKey(time);
    }
  }

  private void cutPower(String name, Duration time) {
    Host host = stage.host(name);
    // The cable first: a kernel without power reports no closed port.
    network.onSwitch(Network.cut(name));
    host.endSpeaker(Posix.SIGKILL);
    stage.commands().notePowerCut(name);
    host.forgetAsInAReboot();
    Patience.pause(time.toMillis());
    network.onSwitch(Network.join(name));
    host.startServers();
    host.startSpeaker();
  }

  private void pullCable(String machine, Duration time) {
    hold(
        () -> network.onSwitch(Network.cut(machine)),
        time,
        () -> network.onSwitch(Network.join(machine)));
  }

  private static void endSpeaker(Host host, int signal, Duration time) {
    hold(() -> host.endSpeaker(signal), time, host::startSpeaker);
  }

  private static void stopServer(TcpServer server, Duration time) {
    hold(server::close, time, server::restart);
  }

  private void edit(Duration time) {
    boolean extra = !extraIp.get();
    extraIp.set(extra);
    var settings = HostSettings.of(stage.setup(), stage.commands().command(), extra);
    hostByHost(time, host -> stage.files().configure(host, settings));
  }

  private void rotateKey(Duration time) {
    String next = SpeakerFiles.newKey();
    SpeakerFiles files = stage.files();
    hostByHost(time, host -> files.giveKeys(host, List.of(next, files.keys(host).getFirst())));
  }

  private void hostByHost(Duration time, Consumer<String> change) {
    for (String host : stage.setup().hosts()) {
      change.accept(host);
      Patience.pause(time.toMillis() / stage.setup().hostCount());
    }
  }

  private static void hold(Runnable strike, Duration time, Runnable undo) {
    strike.run();
    Patience.pause(time.toMillis());
    undo.run();
  }
}
