package dev.starling.status.node;

import dev.starling.core.json.JsonField;
import dev.starling.frr.state.FrrState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * BGP and static BFD. {@link FrrState} explains the fields that come from FRR.
 *
 * @param localAs null without a peer, like {@code routerId}, which is also null if frr-k8s chooses
 *     it
 * @param frrConfiguration with the backend frr-k8s, this node's object as {@code namespace/name}
 * @param serving whether this node keeps its static BFD sessions up
 * @param rejected limited, because a faulty template can produce thousands of objects
 * @param filtered whether {@code starling status} has removed routes
 * @param frr has the counters that only the metrics show
 */
public record RoutingStatus(
    @Nullable Long localAs,
    @Nullable String routerId,
    int listenPort,
    @JsonField.OmitEmpty String frrConfiguration,
    boolean converged,
    List<String> refused,
    List<Daemon> daemons,
    List<Peer> peers,
    boolean serving,
    List<StaticBfd> staticBfd,
    FastWithdrawal fastWithdrawal,
    int rejectedCount,
    @JsonField.Limit(256) List<Rejected> rejected,
    List<Route> routes,
    @JsonField.OmitEmpty boolean filtered,
    @JsonField.Ignore FrrState frr) {

  public record Daemon(
      String name, boolean connected, String version, String error, long restarts) {}

  /** A BGP session. Its {@code settings} have the names of the settings file. */
  public record Peer(
      String name,
      String address,
      String origin,
      String state,
      boolean established,
      long uptimeMillis,
      long prefixesSent,
      long drops,
      String lastError,
      @Nullable Bfd bfd,
      Map<String, Setting> settings) {}

  public record Setting(String value, String source) {}

  public record Bfd(String state, long uptimeMillis, String diagnostic) {}

  public record StaticBfd(
      String address,
      @Nullable String source,
      boolean multihop,
      String profile,
      @JsonField.Inline Bfd session) {}

  /** The {@code state} is off, waiting or active. */
  public record FastWithdrawal(String state, List<String> waitingFor, long med) {}

  public record Rejected(String object, String reason, String detail, boolean fault) {}

  /**
   * One IP of one service.
   *
   * @param delivered whether it is announced over a session that is up
   * @param reason why it is withheld, as a code; empty if it is announced
   * @param why the same in words
   */
  public record Route(
      String ip,
      String service,
      boolean announced,
      boolean delivered,
      String reason,
      String why,
      Collection<String> prefixes,
      @JsonField.Name("static") boolean isStatic,
      Collection<String> peers) {}
}
