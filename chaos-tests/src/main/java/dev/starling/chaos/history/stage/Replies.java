package dev.starling.chaos.history.stage;

import dev.starling.chaos.history.judge.Sample;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.Contests;
import dev.starling.chaos.observe.Question;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Turns the observer's ARP and NDP questions into samples for the judge. */
final class Replies {
  private Replies() {}

  /** A question that crosses a handover counts for the old owner alone. */
  static List<Sample> of(List<Question> all, String ip, List<String> hosts, Stopwatch clock) {
    Set<Question> contested = Set.copyOf(Contests.of(ip, all));
    List<Sample> samples = new ArrayList<>();
    for (Question each : all) {
      if (each.ip().equals(ip)) {
        var macs = each.macs().stream().limit(contested.contains(each) ? Long.MAX_VALUE : 1);
        Set<String> named = macs.map(mac -> hostOf(mac, hosts)).collect(Collectors.toSet());
        samples.add(new Sample(clock.at(each.nanos()), named));
      }
    }
    return samples;
  }

  static String hostOf(String mac, List<String> hosts) {
    return hosts.stream().filter(it -> Plan.macOf(it).equals(mac)).findAny().orElse(mac);
  }
}
