package dev.starling.status.cluster;

import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.core.connections.ring.ConnectionStatus.Coverage;
import dev.starling.core.json.JsonField;
import dev.starling.core.step.problems.Problem;
import dev.starling.status.json.FeatureFields;
import dev.starling.status.json.Json;
import dev.starling.status.node.AssignmentStatus;
import dev.starling.status.node.FirstFault;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a speaker tells its peers about itself. Other releases read it, so only add components. Only
 * speakers read those that {@link #forClients} leaves out of {@code /api/cluster}.
 *
 * @param refused by IP: why the node does not answer for an IP that it has won
 * @param apiServer what is wrong with the connection to the API server; empty if nothing is
 * @param primaries its part in the first services that have a primary
 * @param pools empty unless the node's allocator leads
 * @param omitted null if the lists of problems and pools are complete
 */
public record NodeReport(
    String version,
    @JsonField.OmitNull @Nullable Long startedMillis,
    String state,
    String why,
    boolean strained,
    String scheduling,
    long owned,
    @JsonField.OmitNull @Nullable Tenures tenures,
    @JsonField.OmitNull @Nullable Draining connections,
    @JsonField.OmitNull @Nullable Coverage drainCoverage,
    @JsonField.OmitNull @Nullable Map<String, String> refused,
    String apiServer,
    List<NotAnnounced> notAnnounced,
    Settings settings,
    List<Link> links,
    int linkCount,
    Checks checks,
    @JsonField.OmitEmpty List<PrimaryStatus> primaries,
    @Nullable Bgp bgp,
    @JsonField.OmitNull @Nullable Routes routes,
    @JsonField.OmitNull @Nullable List<AssignmentStatus.Pool> pools,
    List<Problem> problems,
    List<Problem> warnings,
    @JsonField.OmitEmpty List<Problem> notes,
    @JsonField.OmitNull @Nullable Omitted omitted,
    FeatureFields features) {

  /** Stands in for the report of a node that has sent none. */
  public static final NodeReport NONE = Json.empty(NodeReport.class);

  /** Returns all that may keep a feature from working, whether or not the verdict counts it. */
  public Stream<Problem> obstacles() {
    return Stream.of(problems, warnings, notes).flatMap(List::stream);
  }

  /** Returns the node's part in a service that has a primary, if it reports one. */
  public Optional<PrimaryStatus> partIn(String service) {
    return primaries.stream().filter(it -> it.service().equals(service)).findFirst();
  }

  /** How many problems, warnings included, and how many pools did not fit into the report. */
  public record Omitted(int problems, int pools) {}

  /** A report as it is sent, with its number and the sender's wall clock. */
  public record Stamped(@JsonField.Inline NodeReport report, long sequence, long timeMillis) {}

  /**
   * How many IPs a node drains, and their {@code open} connections; null unless all are counted.
   */
  public record Draining(int ips, @Nullable Long open) {}

  /**
   * When the node claimed its IPs, in seconds of its wall clock.
   *
   * @param newest by IP, as far as they fit
   * @param others the latest claim among the remaining IPs
   */
  public record Tenures(@JsonField.OmitEmpty Map<String, Long> newest, long others) {}

  /** The Kubernetes objects that are left out for one reason. */
  public record NotAnnounced(String reason, long count, String first) {
    /** The reasons for which a Service has an IP and an endpoint, and nothing answers for it. */
    private static final Set<String> OUTAGES =
        Set.of(
            "ipNotAllowed",
            "ipYielded",
            "ipTaken",
            "unusableIP",
            "noMatchingAdvertisement",
            "noCandidate",
            "sharedIPWithServiceSelector",
            "tooManyIPs",
            "tooManyServices",
            "tooManyInterfaces",
            "uniqueNeedsObservers");

    boolean isOutage() {
      return OUTAGES.contains(reason);
    }

    /** The name of any other object comes after its kind. */
    boolean areServices() {
      return first.contains("/") && !first.contains(" ");
    }
  }

  /**
   * The faults of a refused change, and the values that tools need, by the setting's name.
   *
   * @param firstFault null without faults, and from release 0.5
   * @param failbacks by service with a primary: its failback setting, unless that is never
   */
  public record Settings(
      List<String> faults,
      @JsonField.OmitNull @Nullable FirstFault firstFault,
      Map<String, String> values,
      @JsonField.OmitEmpty Map<String, String> failbacks) {
    /** Every speaker on Kubernetes reports this setting, and no other speaker does. */
    public static final String DRAIN_ANNOTATION = "kubernetes.drainAnnotation";
  }

  public record Link(
      String name,
      @Nullable String mac,
      boolean up,
      boolean carrier,
      boolean usable,
      String obstacle,
      @Nullable String reaches,
      boolean dead) {}

  /**
   * The node announces the services in {@code down}, although they fail their checks there.
   *
   * @param roles by service: what its role checks say
   */
  public record Checks(
      int passing,
      int failing,
      int untested,
      List<FailedCheck> failed,
      @JsonField.OmitEmpty List<String> down,
      @JsonField.OmitEmpty Map<String, String> roles) {}

  public record FailedCheck(String service, String name, String lastError) {}

  public record Bgp(int sessionCount, long establishedCount, List<Session> sessions, int routes) {}

  public record Session(
      String name,
      String address,
      String state,
      boolean established,
      String bfd,
      String lastError) {}

  /** The routes that a router has from the node: a list, or the bits of a {@link RoutedIps}. */
  public record Routes(
      int count,
      @JsonField.OmitNull @Nullable List<String> ips,
      @JsonField.OmitNull @Nullable Long digest,
      @JsonField.OmitNull @Nullable String bits) {}

  NodeReport forClients() {
    return new NodeReport(
        version,
        /* startedMillis= */ null,
        state,
        why,
        strained,
        scheduling,
        owned,
        /* tenures= */ null,
        /* connections= */ null,
        /* drainCoverage= */ null,
        /* refused= */ null,
        apiServer,
        notAnnounced,
        settings,
        links,
        linkCount,
        checks,
        primaries,
        bgp,
        /* routes= */ null,
        /* pools= */ null,
        problems,
        warnings,
        notes,
        omitted,
        FeatureFields.NONE);
  }
}
