package dev.starling.core.health.linkcheck;

import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * The result of the checks of one link, for the status.
 *
 * @param reach what answers on the link
 * @param dead whether this node is demoted because the link does not reach its segment
 * @param silent whether its best neighbours are silent, and no peer has better evidence
 * @param witnesses the addresses of its witnesses
 * @param shown the word for {@code reach} in the status
 */
public record LinkEvidence(
    Reach reach, boolean dead, boolean silent, List<ServiceIp> witnesses, String shown) {
  public LinkEvidence(Reach reach, boolean dead, boolean silent, List<ServiceIp> witnesses) {
    this(reach, dead, silent, witnesses, reach.word());
  }

  LinkEvidence shownAs(String word) {
    return new LinkEvidence(reach, dead, silent, witnesses, word);
  }
}
