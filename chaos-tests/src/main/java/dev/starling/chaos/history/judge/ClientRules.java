package dev.starling.chaos.history.judge;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup.Option;
import dev.starling.histories.search.Harm;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** An IP is served while a host can serve it, by one host, and connections last. */
final class ClientRules {
  private ClientRules() {}

  static List<Finding> check(Observations seen, Excuses excuses) {
    List<Finding> found = new ArrayList<>();
    for (String ip : seen.ips()) {
      found.addAll(outages(seen, excuses, ip));
      found.addAll(overlaps(seen, excuses, ip));
    }
    if (seen.setup().has(Option.WEB_DRAINS) || seen.setup().isBalanced(Service.WEB)) {
      seen.breaks().stream()
          .filter(
              broken ->
                  !excuses.grant(Excuse.CONNECTION_BROKEN_WITH_ITS_HOST, excuses.explains(broken)))
          .map(ClientRules::finding)
          .forEach(found::add);
    }
    return found;
  }

  private static List<Finding> outages(Observations seen, Excuses excuses, String ip) {
    List<Finding> found = new ArrayList<>();
    Rule rule = seen.setup().isBalanced(Service.of(ip)) ? Rule.LOST_SHARE : Rule.OUTAGE;
    for (Spell dead : Spell.of(seen.requestsTo(ip), Set::isEmpty)) {
      excuses
          .judge(
              rule,
              "requests to " + ip + " failed",
              dead,
              OutageCauses.ofRequests(seen, excuses, ip, dead))
          .ifPresent(found::add);
    }
    for (Spell silent : Spell.of(seen.repliesFor(ip), Set::isEmpty)) {
      excuses
          .judge(
              Rule.NO_ANSWER,
              "no host answered for " + ip,
              silent,
              OutageCauses.ofQuestions(seen, excuses, ip, silent))
          .ifPresent(found::add);
    }
    return found;
  }

  private static List<Finding> overlaps(Observations seen, Excuses excuses, String ip) {
    List<Finding> found = new ArrayList<>();
    for (Spell two : Spell.of(seen.repliesFor(ip), hosts -> hosts.size() > 1)) {
      excuses
          .judge(
              Rule.TWO_ANSWER,
              two.hosts() + " answered for " + ip,
              two,
              OverlapCauses.ofAnswers(seen, ip, two))
          .map(it -> seen.setup().isUnique(Service.of(ip)) ? it.with(Harm.TWO_OWNERS) : it)
          .ifPresent(found::add);
    }
    return found;
  }

  private static Finding finding(Break broken) {
    String text = "a connection to %s broke, although that host served on".formatted(broken.host());
    return new Finding(Rule.BROKEN_CONNECTION, broken.at(), text);
  }
}
