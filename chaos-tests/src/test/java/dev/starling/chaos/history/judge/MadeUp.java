package dev.starling.chaos.history.judge;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import dev.starling.histories.search.Harm;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The observations of a minute in which n1 serves everything, until a test changes them. */
final class MadeUp {
  private static final int SECONDS = 60;
  private static final int SAMPLES_A_SECOND = 10;

  private final Setup setup;
  private final List<Episode> episodes = new ArrayList<>();
  private final Map<String, List<Sample>> requests = new TreeMap<>();
  private final Map<String, List<Sample>> replies = new TreeMap<>();
  private final List<CommandRun> commands = new ArrayList<>();
  private final List<Break> breaks = new ArrayList<>();
  private final Map<String, String> verdicts = new TreeMap<>();
  private final List<String> crashes = new ArrayList<>();
  private final List<Lateness.Delay> delays = new ArrayList<>();

  MadeUp(Setup setup) {
    this.setup = setup;
    for (String ip : Service.allIps()) {
      List<Sample> samples = new ArrayList<>();
      for (int i = 0; i < SECONDS * SAMPLES_A_SECOND; i++) {
        samples.add(new Sample((double) i / SAMPLES_A_SECOND, Set.of("n1")));
      }
      requests.put(ip, samples);
      replies.put(ip, samples);
    }
    if (setup.isBalanced(Service.WEB)) {
      share(0, SECONDS, setup.hosts());
    }
    claim(-5, "n1");
  }

  /** The requests to the web service go to these hosts in turn; an empty name loses its share. */
  MadeUp share(double from, double to, List<String> hosts) {
    for (String ip : Service.WEB.ips()) {
      List<Sample> samples = new ArrayList<>(requests.getOrDefault(ip, List.of()));
      for (int i = (int) (from * SAMPLES_A_SECOND); i < to * SAMPLES_A_SECOND; i++) {
        String host = hosts.get(i % hosts.size());
        samples.set(i, new Sample(samples.get(i).at(), host.isEmpty() ? Set.of() : Set.of(host)));
      }
      requests.put(ip, samples);
    }
    return this;
  }

  /** From then on the host answers for the service, whichever host gets the requests. */
  MadeUp answer(Service service, double at, String host) {
    change(replies, service, at, SECONDS, host);
    return this;
  }

  MadeUp fault(Kind kind, String host, double from, double to) {
    episodes.add(new Episode(kind, host, from, to));
    return this;
  }

  /** From then on the host serves the service, and answers for it. */
  MadeUp move(Service service, double at, String host) {
    change(requests, service, at, SECONDS, host);
    change(replies, service, at, SECONDS, host);
    return this;
  }

  /** The database moves, with both commands. */
  MadeUp promote(double at, String from, String to) {
    return release(at - 0.01, from).claim(at, to).move(Service.DB, at, to);
  }

  MadeUp dead(Service service, double from, double to) {
    change(requests, service, from, to);
    return this;
  }

  MadeUp twoAnswer(Service service, double from, double to) {
    change(replies, service, from, to, "n1", "n2");
    return this;
  }

  MadeUp claim(double at, String host) {
    commands.add(new CommandRun(at, host, true, "moved"));
    return this;
  }

  MadeUp release(double at, String host) {
    commands.add(new CommandRun(at, host, false, "moved"));
    return this;
  }

  MadeUp broken(String host, double opened, double at) {
    breaks.add(new Break(host, opened, at));
    return this;
  }

  MadeUp verdict(String host, String text) {
    verdicts.put(host, text);
    return this;
  }

  MadeUp crash(String text) {
    crashes.add(text);
    return this;
  }

  MadeUp late(double from, double to) {
    delays.add(new Lateness.Delay(from, to, to - from));
    return this;
  }

  MadeUp silent(Service service, double from, double to) {
    change(replies, service, from, to);
    return this;
  }

  String excuses() {
    return Judge.rule(seen()).excuses().toString();
  }

  Observations seen() {
    commands.sort(Comparator.comparingDouble(CommandRun::at));
    return new Observations(
        setup,
        episodes,
        requests,
        replies,
        commands,
        breaks,
        verdicts,
        crashes,
        new Lateness(delays),
        SECONDS);
  }

  /** The rules that the judge finds broken, each once. */
  List<Rule> broken() {
    return Judge.rule(seen()).findings().stream().map(Finding::rule).distinct().sorted().toList();
  }

  List<Harm> harms() {
    return Judge.rule(seen()).findings().stream().map(Finding::harm).distinct().sorted().toList();
  }

  private static void change(
      Map<String, List<Sample>> samples, Service service, double from, double to, String... hosts) {
    for (String ip : service.ips()) {
      samples.computeIfPresent(
          ip,
          (_, old) ->
              old.stream()
                  .map(
                      each ->
                          each.at() >= from && each.at() < to
                              ? new Sample(each.at(), Set.of(hosts))
                              : each)
                  .toList());
    }
  }
}
