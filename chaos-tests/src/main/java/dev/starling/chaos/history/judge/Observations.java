package dev.starling.chaos.history.judge;

import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import java.util.List;
import java.util.Map;

/**
 * All that the judge knows of a history. Each list is in the order of time.
 *
 * @param requests for each service IP, who served each new TCP connection
 * @param replies for each service IP, whose MAC address the replies to each question named
 * @param verdicts for each host whose last verdict on the cluster is not healthy, what it says
 * @param crashes a sentence for each speaker that has ended by itself or printed an error
 * @param end when the observation ended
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
    double end) {
  /** The service IPs. */
  public List<String> ips() {
    return List.copyOf(requests.keySet());
  }

  /** The requests to {@code ip}. */
  public List<Sample> requestsTo(String ip) {
    return requests.getOrDefault(ip, List.of());
  }

  /** Who owned {@code ip}. The requests to a balanced IP do not show that, but the replies do. */
  public List<Sample> ownersOf(String ip) {
    return setup.isBalanced(Service.of(ip)) ? repliesFor(ip) : requestsTo(ip);
  }

  /** The questions for {@code ip}. */
  public List<Sample> repliesFor(String ip) {
    return replies.getOrDefault(ip, List.of());
  }
}
