package dev.starling.speaker.apps.health;

import dev.starling.core.health.CheckResult;
import dev.starling.settings.config.health.CheckProbe;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Sends a DNS query from a new UDP socket in each run, so a late reply cannot pass a later run. The
 * socket is connected: like a client, it takes only a reply from the address that it asked.
 */
final class DnsProber implements CheckProber {
  /** A reply to a query without EDNS has at most 512 bytes, but some servers send more. */
  private static final int REPLY_MAX = 1_232;

  private final CheckProbe.Dns probe;
  private final Dialer server;
  private final Duration timeout;

  DnsProber(CheckProbe.Dns probe, Dialer server, Duration timeout) {
    this.probe = probe;
    this.server = server;
    this.timeout = timeout;
  }

  @Override
  public CheckResult run() {
    var query = new DnsQuery(probe, ThreadLocalRandom.current().nextInt(1 << 16));
    List<InetAddress> addresses = server.addresses();
    for (int i = 0; i < addresses.size(); i++) {
      var address = new InetSocketAddress(addresses.get(i), server.endpoint().port());
      CheckResult result = attempt(query, address, /* fallback= */ i > 0);
      if (result != null) {
        return result;
      }
    }
    return CheckResult.down("no server listens on UDP " + server.endpoint());
  }

  /** Returns null if nothing listens at the address. */
  private @Nullable CheckResult attempt(
      DnsQuery query, InetSocketAddress address, boolean fallback) {
    boolean sent = false;
    try (var socket = new DatagramSocket()) {
      socket.connect(address);
      socket.send(new DatagramPacket(query.bytes(), query.bytes().length));
      sent = true;
      return awaitReply(socket, query);
    } catch (IOException e) {
      // A host without IPv6 has no ::1.
      boolean closed = e instanceof PortUnreachableException || (fallback && !sent);
      return closed ? null : CheckResult.failed(Dialer.describe(e));
    }
  }

  private CheckResult awaitReply(DatagramSocket socket, DnsQuery query) throws IOException {
    byte[] buffer = new byte[REPLY_MAX];
    Deadline deadline = new Deadline(socket, timeout);
    try (deadline) {
      CheckResult result = null;
      while (result == null) {
        var packet = new DatagramPacket(buffer, buffer.length);
        socket.receive(packet);
        result = query.judge(Arrays.copyOf(buffer, packet.getLength()));
      }
      return result;
    } catch (IOException e) {
      if (deadline.hasExpired()) {
        return CheckResult.failed("no reply within " + timeout.toMillis() + " ms");
      }
      throw e;
    }
  }
}
