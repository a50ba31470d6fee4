package dev.starling.netfilter;

import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Resets the connections that a hung server does not read, so that their clients try another node.
 * For one thread.
 */
public final class StuckSockets implements AutoCloseable {
  private static final long STUCK_NANOS = 10_000_000_000L;
  private static final int SOCKETS_MAX = 65_536;

  private record Progress(long bytes, long sinceNanos) {}

  private final TcpSockets sockets = TcpSockets.shortLived();
  private Map<TcpSockets.Socket, Progress> seen = Map.of();

  /**
   * Looks at the sockets of these IPs. Call it about once a second.
   *
   * @return false if one is stuck, and the kernel cannot abort sockets
   */
  public boolean abort(Set<ServiceIp> ips, long nowNanos) throws IOException {
    Map<TcpSockets.Socket, Progress> before = seen;
    seen = new HashMap<>();
    if (ips.isEmpty()) {
      return true;
    }
    List<TcpSockets.Key> stuck = new ArrayList<>();
    sockets.forEachUnread(
        ips,
        (socket, entry) -> {
          long bytes = TcpSockets.bytesRead(entry);
          if (ips.contains(socket.local()) && seen.size() < SOCKETS_MAX) {
            Progress last = before.get(socket);
            long since = last == null || bytes != last.bytes ? nowNanos : last.sinceNanos;
            seen.put(socket, new Progress(bytes, since));
            if (nowNanos - since >= STUCK_NANOS) {
              stuck.add(TcpSockets.Key.of(entry));
            }
          }
          return true;
        });
    for (TcpSockets.Key each : stuck) {
      // The key has the socket's cookie, so it fits no later one.
      if (sockets.abort(each) == NetlinkException.EOPNOTSUPP) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    sockets.close();
  }
}
