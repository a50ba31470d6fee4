package dev.starling.status.node;

import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.SpeakerStatus.MemberStatus;
import dev.starling.core.SpeakerStatus.ViewStatus;
import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.health.PrivateText;
import dev.starling.core.json.JsonField;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.status.json.FeatureFields;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of one speaker at one moment. {@link SpeakerStatus} explains the core's fields.
 *
 * @param staleMillis null, unless the event loop is late and the core's fields have this age
 * @param warnings like problems, but they raise no alert
 * @param notes what a feature that nobody has asked for cannot do here; never a finding
 * @param ips in order; in a speaker the list ranks an IP each time that it is read
 * @param primaries this host's part in each service that has a primary
 * @param bgp null without BGP and static BFD
 * @param assignment null without {@code kubernetes.assign}
 * @param failovers newest last
 * @param scheduling normal, realtime, or why that was refused
 */
public record NodeStatus(
    String version,
    long uptimeMillis,
    String time,
    @JsonField.OmitNull @Nullable Long staleMillis,
    String node,
    State state,
    boolean majority,
    int expected,
    boolean witnessed,
    List<Problem> problems,
    @JsonField.OmitEmpty List<Problem> warnings,
    @JsonField.OmitEmpty List<Problem> notes,
    Permit permit,
    @Nullable ViewStatus view,
    @JsonField.OmitEmpty List<Restart> restarts,
    @JsonField.OmitEmpty List<Damping> damping,
    List<Link> links,
    List<Ip> ips,
    @JsonField.OmitEmpty List<PrimaryStatus> primaries,
    @JsonField.OmitEmpty ConnectionsStatus connections,
    @JsonField.OmitNull @Nullable Probes serviceProbes,
    @JsonField.OmitNull @Nullable RoutingStatus bgp,
    @JsonField.OmitNull @Nullable AssignmentStatus assignment,
    @JsonField.Inline ApplicationStatus applications,
    List<Failover> failovers,
    GroupStatus membership,
    @JsonField.OmitNull @Nullable KubernetesStatus kubernetes,
    Config config,
    String scheduling,
    FeatureFields features) {

  /** Returns the members of the view, oldest first; none before the first view. */
  public List<MemberStatus> members() {
    return view == null ? List.of() : view.members();
  }

  /** Whether the speaker may still lack its view or its plan, and so any name. */
  public boolean isStarting() {
    return view == null || state.is(SpeakerState.SETTLING);
  }

  /** Whether this speaker only counts for the quorum, and so knows no IP. */
  public boolean votesOnly() {
    return members().stream().anyMatch(member -> member.self() && member.voteOnly());
  }

  /** Returns an IP that has an election, or null. */
  public @Nullable Ip ip(ServiceIp ip) {
    return SortedIps.find(ips, Ip::ip, ip);
  }

  /** Returns the routed IPs; none without BGP. */
  public List<RoutingStatus.Route> routes() {
    return bgp == null ? List.of() : bgp.routes();
  }

  /**
   * Returns for each service with checks that this node owns or routes, whether it is down here.
   * Only the speaker's own status can tell, because the JSON lacks the weights.
   */
  public Map<String, Boolean> downByAnnouncedService() {
    Map<String, Boolean> down = applications.downByService();
    if (!down.isEmpty()) {
      Set<String> announced = new HashSet<>();
      ips.stream().filter(Ip::owned).forEach(ip -> announced.add(ip.service()));
      routes().stream().filter(it -> it.delivered()).forEach(it -> announced.add(it.service()));
      down.keySet().retainAll(announced);
    }
    return down;
  }

  public record State(String name, long ageMillis, String why) {
    public boolean is(SpeakerState state) {
      return name.equals(state.name());
    }
  }

  /** The service probes of this node. The {@code notes} say why other ports have no result. */
  public record Probes(
      int ports, int passed, int failed, @JsonField.OmitEmpty List<String> notes) {}

  /** The lease; {@code remainingMillis} is null if it has no end. */
  public record Permit(boolean held, @Nullable Long remainingMillis) {}

  /** A peer in its restart grace. This node is {@code answering} for some of its {@code ips}. */
  public record Restart(
      String node,
      boolean planned,
      long remainingMillis,
      int ips,
      int answering,
      @JsonField.Ignore @Nullable Grace grace) {}

  /**
   * A member that has failed repeatedly, and takes IPs back only after a delay.
   *
   * @param service empty if the delay applies to all services
   * @param remainingMillis null until the node or the service is fit again
   */
  public record Damping(
      String node,
      @JsonField.OmitEmpty String service,
      int failures,
      long delayMillis,
      @Nullable Long remainingMillis) {}

  /** A link. It {@code reaches} a witness, a peer or none; null if it is not checked. */
  public record Link(
      String name,
      boolean present,
      boolean up,
      boolean carrier,
      boolean usable,
      @Nullable String mac,
      int index,
      boolean witness,
      String obstacle,
      @Nullable String reaches,
      boolean dead) {}

  /**
   * A service IP.
   *
   * @param address the service's setting {@code address}; only on hosts
   * @param addressOn this host's links that have the IP; only on hosts
   */
  public record Ip(
      String ip,
      String service,
      String policy,
      @Nullable String owner,
      boolean owned,
      boolean answering,
      @Nullable String silence,
      List<String> candidates,
      Map<String, String> excluded,
      Collection<String> links,
      long sinceMillis,
      @JsonField.OmitEmpty String address,
      @JsonField.OmitNull @Nullable List<String> addressOn) {

    /** Whether the IP has no owner, or this node owns it and does not answer. */
    public boolean isSilent() {
      return owner == null || (owned && !answering);
    }
  }

  public record Failover(
      String cause,
      String from,
      String to,
      String epoch,
      List<String> ips,
      int ipCount,
      @Nullable Long agoMillis,
      @Nullable Double totalMillis,
      List<Phase> phases) {}

  public record Phase(String name, double millis) {}

  /** The settings in force, and the {@code faults} for which a later change is refused. */
  public record Config(
      String file,
      String loadedAt,
      boolean good,
      List<PrivateText> faults,
      @JsonField.Ignore @Nullable FirstFault firstFault) {
    public Config(String file, String loadedAt, List<PrivateText> faults) {
      this(file, loadedAt, faults.isEmpty(), List.copyOf(faults), /* firstFault= */ null);
    }
  }
}
