package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.step.problems.Problem;
import dev.starling.histories.script.Line;
import dev.starling.histories.script.Script;
import dev.starling.histories.script.Service;
import dev.starling.settings.plan.FilePlan;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One history of a service with a primary, which began with {@code first} in that role. The judge
 * of every mixed history also demands the order of the commands.
 */
record PrimaryRun(MixedPlayer player, MixedHost first, int from) {
  private static final int TIMINGS = Integer.getInteger("timings", 2);

  static void run(int hosts, Consumer<PrimaryRun> steps) {
    Script script = Script.parse("primary", "hosts " + hosts + "\npace exact\n");
    for (int timing = 0; timing < TIMINGS; timing++) {
      var player = new MixedPlayer(script, Set.of(Service.DB), timing, new MixedExcuses());
      player.run(
          () -> {
            MixedHost first = Objects.requireNonNull(player.judge.primary());
            steps.accept(new PrimaryRun(player, first, player.cluster.story().length()));
            player.play(Line.Mark.REST);
          });
    }
  }

  void play(String lines) {
    String text = "hosts " + player.hosts.size() + "\npace exact\n" + lines;
    Script.parse("steps", text.replace("FIRST", first.name)).lines().forEach(player::play);
  }

  List<String> commands() {
    return player
        .cluster
        .story()
        .substring(from)
        .lines()
        .filter(line -> line.contains(" runs on"))
        .map(line -> line.substring(line.indexOf(" runs on") - 2).replace(first.name, "first"))
        .toList();
  }

  List<MixedHost> writable() {
    return player.hosts.stream().filter(host -> host.writable).toList();
  }

  List<MixedHost> others() {
    return player.hosts.stream().filter(host -> host != first).toList();
  }

  List<String> problems() {
    return player.hosts.stream()
        .filter(MixedHost::isAwake)
        .flatMap(host -> host.node().speaker.diagnosis().problems().stream())
        .map(Problem::cause)
        .toList();
  }

  /** Returns the services that the problems name. */
  List<String> troubledServices() {
    return player.hosts.stream()
        .filter(MixedHost::isAwake)
        .flatMap(host -> host.node().speaker.diagnosis().problems().stream())
        .map(Problem::service)
        .filter(service -> !service.isEmpty())
        .toList();
  }

  void post(MixedHost host, PrimaryReport report) {
    player.cluster.step(host.node(), new Event.PrimaryReported(report));
  }

  void move(MixedHost asked, MixedHost target) {
    post(asked, new PrimaryReport.MoveRequested("db", target.name, false));
  }

  /** Gives each host a quick health check for a while, so that a standby soon counts as behind. */
  void withStandbyChecks(Runnable steps) {
    edit(host -> host.checksQuickly = true);
    steps.run();
    player.hosts.forEach(host -> setFollowing(host, true));
    edit(host -> host.checksQuickly = false);
  }

  void edit(Consumer<MixedHost> change) {
    for (MixedHost host : player.hosts) {
      change.accept(host);
      host.save();
    }
    play("wait 1s");
  }

  void setFollowing(MixedHost host, boolean follows) {
    host.follows = follows;
    if (host.isAwake()) {
      post(host, new PrimaryReport.StandbyChecked("db", follows));
    }
  }

  /** Gives each host a fence command, which returns what {@code fence} does. */
  void setFence(Predicate<String> fence) {
    for (MixedHost host : player.hosts) {
      var settings = FilePlan.primaries(host.file());
      post(host, new PrimaryReport.Configured(settings.peers(), 10_000_000_000L));
      host.edges.fence = fence;
    }
  }

  MixedHost standby() {
    return others().getFirst();
  }

  /** Returns why the host would not be promoted, or an empty text. */
  String unfit(MixedHost host) {
    return host.node().speaker.diagnosis().primaries().getFirst().unfit();
  }

  List<MixedHost> serving() {
    return player.judge.invariants.serving();
  }

  /** Lets time pass without the judge, and ends the faults that are over by then. */
  void passFaults(int seconds) {
    for (int i = 0; i < seconds; i++) {
      pass(1_000);
      player.faults.endDue(player.judge::ends);
    }
  }

  void expectSuccessor() {
    assertThat(writable()).hasSize(1).doesNotContain(first);
    assertThat(player.judge.invariants.serving()).isEqualTo(writable());
  }

  /** Lets time pass without the judge, which knows no failing command. */
  void pass(long millis) {
    player.cluster.runMillis(millis);
  }
}
