package dev.starling.speaker.core.restart;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.time.PeerWait;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * The answers that a proxy keeps after a grace. The restarted speaker claims its IPs only when it
 * has read all acknowledgements, so the proxy answers until it hears that speaker announce them.
 */
final class HandBack {
  private record Answer(String owner, Map<String, MacAddress> byLink) {}

  private final Map<ServiceIp, Answer> answers = new HashMap<>();
  private long endNanos = Instants.NEVER;

  /** Keeps the published answers for an IP. */
  void begin(
      ServiceIp ip,
      String owner,
      Map<String, Map<ServiceIp, MacAddress>> published,
      long nowNanos) {
    Map<String, MacAddress> byLink = new HashMap<>();
    published.forEach((link, ips) -> byLink.compute(link, (_, _) -> ips.get(ip)));
    answers.put(ip, new Answer(owner, byLink));
    endNanos = nowNanos + PeerWait.LIMIT_NANOS;
  }

  /** The first announcement ends all answers, because a speaker claims its IPs together. */
  boolean announced(ServiceIp ip) {
    Answer answer = answers.get(ip);
    return answer != null && retain((_, owner) -> !owner.equals(answer.owner));
  }

  /** Keeps the answers whose IP and owner pass the test, and returns whether that is a change. */
  boolean retain(BiPredicate<ServiceIp, String> test) {
    return answers.entrySet().removeIf(each -> !test.test(each.getKey(), each.getValue().owner));
  }

  boolean expire(long nowNanos) {
    return Instants.hasCome(deadlineNanos(), nowNanos) && retain((_, _) -> false);
  }

  void addTo(SortedMap<String, Map<ServiceIp, MacAddress>> table) {
    answers.forEach(
        (ip, answer) ->
            answer.byLink.forEach(
                (link, mac) -> table.computeIfAbsent(link, _ -> new TreeMap<>()).put(ip, mac)));
  }

  long deadlineNanos() {
    return answers.isEmpty() ? Instants.NEVER : endNanos;
  }
}
