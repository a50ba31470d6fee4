package dev.starling.speaker.http;

import dev.starling.membership.Problem;
import dev.starling.speaker.address.AddressReport;
import dev.starling.speaker.bgp.BgpReport;
import dev.starling.speaker.core.linkcheck.LinkEvidence;
import dev.starling.speaker.hooks.ApplicationStatus;
import java.util.List;
import java.util.Map;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * What the speaker's checks have found, for the status.
 *
 * @param links the result for each link that is checked
 */
@Internal
public record Findings(
    List<Problem> problems,
    Map<String, LinkEvidence> links,
    AddressReport addresses,
    ApplicationStatus applications,
    BgpReport bgp) {
  static final Findings NONE = new Findings(List.of(), Map.of());

  /** Creates findings without BGP. */
  public Findings(
      List<Problem> problems,
      Map<String, LinkEvidence> links,
      AddressReport addresses,
      ApplicationStatus applications) {
    this(problems, links, addresses, applications, BgpReport.NONE);
  }

  /** Creates findings without the host's addresses, health checks and commands. */
  public Findings(List<Problem> problems, Map<String, LinkEvidence> links) {
    this(problems, links, AddressReport.NONE, ApplicationStatus.NONE);
  }
}
