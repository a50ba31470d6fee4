package dev.starling.speaker.http;

import dev.starling.membership.Problem;
import dev.starling.speaker.announce.address.AddressReport;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.apps.hooks.ApplicationStatus;
import dev.starling.speaker.core.linkcheck.LinkEvidence;
import dev.starling.speaker.core.restart.Grace;
import dev.starling.speaker.report.assignment.AssignmentReport;
import java.util.List;
import java.util.Map;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/**
 * What the speaker's checks have found, for the status.
 *
 * @param links the result for each link that is checked
 * @param assignment null for a speaker that assigns no IPs
 */
@Internal
public record Findings(
    List<Problem> problems,
    Map<String, LinkEvidence> links,
    AddressReport addresses,
    ApplicationStatus applications,
    BgpReport bgp,
    @Nullable AssignmentReport assignment,
    List<Grace> graces) {
  static final Findings NONE = new Findings(List.of(), Map.of());

  /** Creates findings without a node in its restart grace. */
  public Findings(
      List<Problem> problems,
      Map<String, LinkEvidence> links,
      AddressReport addresses,
      ApplicationStatus applications,
      BgpReport bgp,
      @Nullable AssignmentReport assignment) {
    this(problems, links, addresses, applications, bgp, assignment, List.of());
  }

  /** Creates findings without BGP and an allocator. */
  public Findings(
      List<Problem> problems,
      Map<String, LinkEvidence> links,
      AddressReport addresses,
      ApplicationStatus applications) {
    this(problems, links, addresses, applications, BgpReport.NONE, null);
  }

  /** Creates findings without the host's addresses, health checks and commands. */
  public Findings(List<Problem> problems, Map<String, LinkEvidence> links) {
    this(problems, links, AddressReport.NONE, ApplicationStatus.NONE);
  }
}
