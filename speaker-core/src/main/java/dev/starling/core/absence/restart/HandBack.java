package dev.starling.core.absence.restart;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.PeerWait;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * The answers that a proxy keeps after a restart grace, until the restarted speaker answers itself.
 *
 * <p>While n1's speaker restarts, the <i>proxy</i> n2 answers ARP for n1's IPs with n1's MAC
 * address. The grace ends when the new speaker describes itself as settled. But that speaker claims
 * its IPs only when it has read all acknowledgements, which takes long on a busy host. If n2
 * stopped at once, new clients would get no answer in between. So n2 goes on until it hears the IPs
 * announced, until an IP gets another owner, or for 8 s at most. See {@code HandBackTest} and
 * {@code HandBackSimTest.theProxyAnswersUntilTheRestartedSpeakerDoes}.
 */
final class HandBack {
  private record Answer(String owner, Map<String, MacAddress> byLink) {}

  private final Map<ServiceIp, Answer> answers = new HashMap<>();
  private final Set<ServiceIp> unannounced = new HashSet<>();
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
    unannounced.add(ip);
    endNanos = nowNanos + PeerWait.LIMIT_NANOS;
  }

  /** The last announcement ends all answers, because some claims may wait for the kernel. */
  boolean announced(ServiceIp ip) {
    return unannounced.remove(ip) && unannounced.isEmpty() && retain((_, _) -> false);
  }

  /** Keeps the answers whose IP and owner pass the test, and returns whether that is a change. */
  boolean retain(BiPredicate<ServiceIp, String> test) {
    int before = answers.size();
    answers.entrySet().removeIf(each -> !test.test(each.getKey(), each.getValue().owner));
    unannounced.retainAll(answers.keySet());
    if (unannounced.isEmpty()) {
      answers.clear();
    }
    return answers.size() < before;
  }

  boolean expire(long nowNanos) {
    return Instants.hasCome(deadlineNanos(), nowNanos) && retain((_, _) -> false);
  }

  /** Returns the answers by link. */
  Map<String, Map<ServiceIp, MacAddress>> answers() {
    Map<String, Map<ServiceIp, MacAddress>> table = new TreeMap<>();
    answers.forEach(
        (ip, answer) ->
            answer.byLink.forEach(
                (link, mac) -> table.computeIfAbsent(link, _ -> new TreeMap<>()).put(ip, mac)));
    return table;
  }

  long deadlineNanos() {
    return answers.isEmpty() ? Instants.NEVER : endNanos;
  }
}
