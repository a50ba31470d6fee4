package dev.starling.chaos.history.judge;

import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * All that the judge knows of a history. Each list is in the order of time.
 *
 * @param requests for each service IP, who served each new TCP connection, or in a soak each probe
 * @param replies for each service IP, whose MAC address the replies to each question named
 * @param verdicts for each host whose last verdict on the cluster is not healthy, what it says
 * @param crashes a sentence for each speaker that has ended by itself or printed an error
 * @param end when the observation ended
 * @param round present in a soak
 */
public record Observations(
    Setup setup,
    List<Episode> episodes,
    Map<String, List<Sample>> requests,
    Map<String, List<Sample>> replies,
    List<CommandRun> commands,
    List<Break> breaks,
    Map<String, String> verdicts,
    List<String> crashes,
    Lateness lateness,
    double end,
    Optional<Round> round) {
  /** The service IPs. */
  public List<String> ips() {
    return List.copyOf(requests.keySet());
  }

  /** The service that has {@code ip}. */
  public Service serviceOf(String ip) {
    return round.isPresent() ? Service.WEB : Service.of(ip);
  }

  /** The questions for {@code ip} that several hosts answered. */
  public List<Sample> contested(String ip) {
    return repliesFor(ip).stream().filter(each -> each.hosts().size() > 1).toList();
  }

  /** The most requests to one IP that failed in the span. */
  public long lost(double from, double to) {
    Predicate<Sample> lost = each -> each.at() >= from && each.at() < to && each.hosts().isEmpty();
    return requests.values().stream()
        .mapToLong(all -> all.stream().filter(lost).count())
        .max()
        .orElse(0);
  }

  /** The requests to {@code ip}. */
  public List<Sample> requestsTo(String ip) {
    return requests.getOrDefault(ip, List.of());
  }

  /** Who owned {@code ip}. The requests to a balanced IP do not show that, but the replies do. */
  public List<Sample> ownersOf(String ip) {
    return setup.isBalanced(serviceOf(ip)) ? repliesFor(ip) : requestsTo(ip);
  }

  /** The questions for {@code ip}. */
  public List<Sample> repliesFor(String ip) {
    return replies.getOrDefault(ip, List.of());
  }
}
