package dev.starling.membership.jgroups;

import dev.starling.membership.MemberId;
import dev.starling.membership.detect.Detector;
import dev.starling.membership.detect.DetectorEffect;
import dev.starling.membership.detect.Signal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and sends routine heartbeats through a {@link HeartbeatSocket}, which opens late or never.
 */
final class Batches {
  private static final Logger LOG = LoggerFactory.getLogger(Batches.class);

  private final SealedTransport transport;
  private final Detector detector;
  private final HeartbeatSocket.Reader reader = this::received;
  private volatile @Nullable HeartbeatSocket socket;
  private List<DetectorEffect> effects = List.of();
  private boolean decided;

  Batches(SealedTransport transport, Detector detector) {
    this.detector = detector;
    this.transport = transport;
  }

  /** Tries once. That may block, so no heartbeat thread calls it. */
  synchronized void open(HeartbeatSocket.Opener opener, Consumer<InetAddress> refused) {
    if (!decided && transport.view() != null) {
      decided = true;
      try {
        socket = opener.open(refused);
      } catch (IOException e) {
        LOG.info("heartbeats are read one by one, which takes more CPU time: {}", e.getMessage());
      }
    }
  }

  boolean isOpen() {
    return socket != null;
  }

  /** The caller has the detector's lock. */
  List<DetectorEffect> read() {
    effects = new ArrayList<>();
    HeartbeatSocket open = socket;
    if (open != null) {
      open.read(reader);
    }
    return effects;
  }

  private void received(InetSocketAddress source, byte[] datagram, int length, long arrivedNanos) {
    var it = transport.openRoutine(new IpAddress(source), datagram, length);
    Signal signal = it == null ? null : it.header().signal().orElse(null);
    if (it != null && signal != null) {
      effects.addAll(detector.receivedRoutine(it.from(), signal, arrivedNanos, System.nanoTime()));
    }
  }

  /** Sends the routine heartbeats among {@code all} with one system call. */
  synchronized void send(List<DetectorEffect> all) {
    HeartbeatSocket open = socket;
    if (open != null) {
      for (DetectorEffect each : all) {
        if (each instanceof DetectorEffect.SendRoutine(MemberId to, Signal signal)) {
          transport.sendSignal(to, SignalHeader.of(signal, true), open);
        }
      }
      transport.flush(open);
    }
  }

  /** The caller has the detector's lock. */
  synchronized void close() {
    decided = true;
    HeartbeatSocket open = socket;
    socket = null;
    if (open != null) {
      open.close();
    }
  }
}
