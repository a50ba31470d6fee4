package dev.starling.frr.state;

import dev.starling.frr.model.Daemon;
import java.util.List;
import java.util.Map;

/**
 * What FRR reported last.
 *
 * @param daemons those that the desired state needs
 * @param sessions by {@code PeerAddress.text()}; a session that FRR does not know is missing
 * @param bfd the BFD sessions, static or not, by the same key
 * @param refused the commands that FRR refuses now, with its answers and without passwords
 * @param converged whether FRR has the whole desired state
 * @param errors how many commands and connections have failed since the speaker started
 */
public record FrrState(
    List<DaemonState> daemons,
    Map<String, SessionState> sessions,
    Map<String, BfdState> bfd,
    List<Refusal> refused,
    boolean converged,
    long errors) {
  /** The state without BGP. */
  public static final FrrState NONE =
      new FrrState(List.of(), Map.of(), Map.of(), List.of(), true, 0);

  /** Returns this state as seen from a later desired state, which FRR does not have yet. */
  public FrrState behind() {
    return new FrrState(daemons, sessions, bfd, refused, false, errors);
  }

  /** A refused command, or an {@code omitted} part of the settings, for which none was sent. */
  public record Refusal(String message, boolean omitted) {}

  /**
   * One daemon.
   *
   * @param version empty before the first connection
   * @param error why it is not connected; empty while it is, or is starting
   * @param restarts how often the connection was lost
   */
  public record DaemonState(
      Daemon daemon, boolean connected, String version, String error, long restarts) {}

  /**
   * One BGP session. The counters restart with bgpd.
   *
   * @param state as RFC 4271 names it, such as {@code Active} or {@code Established}
   * @param holdSeconds as negotiated when the session began; 0 while it is down
   * @param lastError why the session last ended or failed to start; empty if it never did
   * @param sent messages by kind: open, update, keepalive, notification, route_refresh
   */
  public record SessionState(
      String state,
      long uptimeMillis,
      long holdSeconds,
      long prefixesSent,
      long drops,
      String lastError,
      Map<String, Long> sent,
      Map<String, Long> received) {
    public boolean isEstablished() {
      return state.equals("Established");
    }
  }

  /**
   * One BFD session. The counters restart with bfdd.
   *
   * @param state {@code up}, {@code down}, {@code init} or {@code shutdown}
   * @param diagnostic why it last went down; empty if it never did
   * @param echoesLost whether the session has failed, and none of its echoes has ever returned
   */
  public record BfdState(
      String state,
      long uptimeMillis,
      String diagnostic,
      long upEvents,
      long downEvents,
      long packetsSent,
      long packetsReceived,
      boolean multihop,
      boolean echoesLost) {
    /** The diagnostic of a session that the router has switched off. */
    public static final String SHUT_DOWN_BY_PEER = "shut down by the peer";

    public boolean isUp() {
      return state.equals("up");
    }

    /** Whether the router itself took the session down, and so can still reach this node. */
    public boolean isDownByPeer() {
      return !isUp() && diagnostic.equals("neighbor signaled session down");
    }

    /** Whether either side has switched the session off, which is no failure (RFC 5882). */
    public boolean isShutDown() {
      return state.equals("shutdown") || diagnostic.equals(SHUT_DOWN_BY_PEER);
    }
  }
}
