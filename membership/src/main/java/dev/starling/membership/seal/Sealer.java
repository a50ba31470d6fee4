package dev.starling.membership.seal;

import dev.starling.membership.MasterKey;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;

/**
 * Seals the datagrams of one process with AES-128-GCM, under a key that only this session uses. The
 * nonce consists of the time and a counter, so it never repeats. Thread-safe.
 */
public final class Sealer {
  private static final int SESSION_KEYS_MAX = 64;

  private final long session;
  private final byte[] cluster;
  private final AtomicLong counter;
  private final ConcurrentHashMap<MasterKey, SecretKey> sessionKeys = new ConcurrentHashMap<>();
  private final CipherPool ciphers = new CipherPool();

  /**
   * Creates the sealer of a new session.
   *
   * @param session 64 random bits, never used before
   * @param cluster the cluster's name
   */
  public Sealer(long session, String cluster) {
    this(session, cluster, FrameHeader.COUNTER_BASE);
  }

  /** Lets a test begin at another counter. */
  Sealer(long session, String cluster, long base) {
    counter = new AtomicLong(base);
    this.session = session;
    this.cluster = cluster.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns a new frame that carries {@code length} bytes of {@code data}.
   *
   * @param key the key to seal with
   * @param newestId this speaker's newest key
   * @param unixSeconds the wall clock
   * @param route the only route on which the frame can be opened
   */
  public byte[] seal(
      MasterKey key,
      int newestId,
      long unixSeconds,
      FrameRoute route,
      byte[] data,
      int offset,
      int length) {
    if (length > FrameHeader.FRAME_LENGTH_MAX - FrameHeader.OVERHEAD) {
      throw new IllegalArgumentException(length + " bytes are more than a frame holds");
    }
    FrameHeader header =
        new FrameHeader(key.id(), session, (int) unixSeconds, counter.incrementAndGet(), newestId);
    byte[] frame = new byte[length + FrameHeader.OVERHEAD];
    header.write(frame);
    Cipher cipher = ciphers.take(session);
    try {
      cipher.init(Cipher.ENCRYPT_MODE, sessionKey(key), FrameHeader.parameters(frame, 0));
      cipher.updateAAD(route.associatedData(frame, 0, cluster));
      cipher.doFinal(data, offset, length, frame, FrameHeader.LENGTH);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("sealing cannot fail", e);
    } finally {
      ciphers.put(session, cipher);
    }
    return frame;
  }

  /** Returns the counter of the last frame. */
  long counter() {
    return counter.get();
  }

  private SecretKey sessionKey(MasterKey key) {
    SecretKey known = sessionKeys.get(key);
    if (known != null) {
      return known;
    }
    if (sessionKeys.size() >= SESSION_KEYS_MAX) {
      sessionKeys.clear();
    }
    return sessionKeys.computeIfAbsent(key, master -> master.sessionKey(session));
  }
}
