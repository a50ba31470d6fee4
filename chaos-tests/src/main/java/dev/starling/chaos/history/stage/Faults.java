package dev.starling.chaos.history.stage;

import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.observe.TcpServer;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The faults of a stage: those of its applications and hosts, and the {@link LabFaults}. */
final class Faults {
  private final LabFaults common;
  private final Stage stage;
  private final AtomicBoolean extraIp = new AtomicBoolean();

  /** The servers that a fault keeps down, also through a reboot. */
  private final List<TcpServer> stopped = Collections.synchronizedList(new ArrayList<>());

  Faults(Stage stage) {
    this.stage = stage;
    this.common = new LabFaults(stage.network(), stage.files(), name -> stage.host(name).speaker());
  }

  /** See {@link Stage#inject}. Returns when a new speaker has settled. */
  long inject(Kind kind, String host, Duration time) {
    long nanos = System.nanoTime();
    switch (kind) {
      case POWER -> cutPower(host, time);
      case ROUTER -> common.inject(Kind.CABLE, Stage.ROUTER, time);
      case STOP, CRASH, RESTART -> {
        common.inject(kind, host, time);
        stage.host(host).awaitSettled();
      }
      case DRAIN ->
          LabFaults.Begun.of(stage.host(host)::drain, stage.host(host)::undrain).hold(time);
      case WEB -> stopServer(stage.host(host).server(Service.WEB), time);
      case DB -> stopServer(stage.host(host).server(Service.DB), time);
      case SHARED -> stopServer(stage.shared(), time);
      case EDIT -> edit(time);
      case KEYS -> addKey(time);
      default -> nanos = common.inject(kind, host, time);
    }
    return nanos;
  }

  private void cutPower(String name, Duration time) {
    Host host = stage.host(name);
    LabFaults.Begun cut = common.begin(Kind.POWER, name);
    stage.commands().notePowerCut(name);
    host.forgetAsInAReboot();
    Patience.pause(time.toMillis());

    host.startServers();
    stopped.forEach(TcpServer::close);
    cut.undo().run();
    host.awaitSettled();
  }

  private void stopServer(TcpServer server, Duration time) {
    stopped.add(server);
    LabFaults.Begun.of(server::close, () -> stopped.remove(server)).hold(time);
    server.restart();
  }

  private void addKey(Duration time) {
    SpeakerFiles files = stage.files();
    String next = SpeakerFiles.newKey();
    hostByHost(time, host -> files.giveKeys(host, List.of(next, files.keys(host).getFirst())));
  }

  private void hostByHost(Duration time, Consumer<String> change) {
    List<String> hosts = stage.setup().hosts();
    for (String host : hosts) {
      change.accept(host);
      Patience.pause(time.toMillis() / hosts.size());
    }
  }

  private void edit(Duration time) {
    boolean extra = !extraIp.get();
    extraIp.set(extra);
    var settings = HostSettings.of(stage.setup(), stage.commands().command(), extra);
    hostByHost(time, host -> stage.files().configure(host, settings));
  }
}
