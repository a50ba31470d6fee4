package dev.starling.membership.seal;

import dev.starling.membership.DropReason;
import dev.starling.membership.Keyring;
import dev.starling.membership.MasterKey;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;

/**
 * Authenticates and decrypts frames. Any input gives an {@link Opened}, never an exception. The
 * cheap checks come first, so that a flood costs little. Thread-safe.
 */
public final class Opener {
  /** How far the clock of a 0.5 speaker may differ from this host's, when their sessions meet. */
  public static final long CLOCK_TOLERANCE_SECONDS = 60;

  private final long ownSession;
  private final byte[] cluster;
  private final Sessions sessions = new Sessions();
  private final CipherPool ciphers = new CipherPool();
  private final BiFunction<MasterKey, Long, SecretKey> derivation;

  /**
   * Creates an opener that knows no session.
   *
   * @param ownSession this process's session; a frame with it has been reflected, and is dropped
   * @param cluster the cluster's name
   */
  public Opener(long ownSession, String cluster) {
    this(ownSession, cluster, MasterKey::sessionKey);
  }

  /** Lets a test replace {@link MasterKey#sessionKey} by {@code derivation}. */
  Opener(long ownSession, String cluster, BiFunction<MasterKey, Long, SecretKey> derivation) {
    this.derivation = derivation;
    this.ownSession = ownSession;
    this.cluster = cluster.getBytes(StandardCharsets.UTF_8);
  }

  /** Forgets the sessions of the keys that are not in {@code ring}. */
  public void retain(Keyring ring) {
    sessions.retainKeys(id -> ring.find(id).isPresent());
  }

  /** Records that a session is live, and that its frames above this counter are fresh. */
  void prove(long session, long floor) {
    sessions.prove(session, floor);
  }

  /**
   * Opens the {@code length} bytes at {@code offset}.
   *
   * @param ring the accepted keys
   * @param route the datagram's source and destination
   * @param unixSeconds the wall clock, to judge the first frame of a 0.5 speaker
   * @param nowNanos the monotonic clock, for the rate limit and to expire idle sessions
   */
  public Opened open(
      Keyring ring,
      FrameRoute route,
      byte[] datagram,
      int offset,
      int length,
      long unixSeconds,
      long nowNanos) {
    Optional<DropReason> shape = shapeFault(datagram, offset, length);
    if (shape.isPresent()) {
      return new Opened.Dropped(shape.get());
    }
    FrameHeader header = FrameHeader.read(datagram, offset);
    if (header.session() == ownSession) {
      return new Opened.Dropped(DropReason.OWN);
    }
    Optional<MasterKey> key = ring.find(header.keyId());
    if (key.isEmpty()) {
      return new Opened.Dropped(DropReason.UNKNOWN_KEY);
    }
    Sessions.Id id = new Sessions.Id(header.keyId(), header.session());
    Optional<Sessions.Session> known = sessions.find(id);
    Optional<Sessions.Session> earlier =
        known.isPresent() ? known : sessions.findBySender(header.session());
    Optional<DropReason> age = replayFault(header, known, earlier, unixSeconds, nowNanos);
    if (age.isPresent()) {
      return new Opened.Dropped(age.get());
    }
    Sessions.Session session =
        known.isPresent()
            ? known.get()
            : tentativeSession(key.get(), header.session(), earlier, nowNanos);
    Optional<byte[]> data = decrypt(session, header, route, datagram, offset, length);
    if (data.isEmpty()) {
      return new Opened.Dropped(DropReason.BAD_TAG);
    }
    return admit(id, session, header, data.get(), nowNanos);
  }

  /** Returns the state for an unknown session. It is stored only if the frame proves authentic. */
  private Sessions.Session tentativeSession(
      MasterKey key, long session, Optional<Sessions.Session> earlier, long nowNanos) {
    Supplier<SecretKey> derived = () -> derivation.apply(key, session);
    return earlier
        .map(
            other ->
                new Sessions.Session(
                    other.keyUnder(key.id(), derived),
                    new ReplayWindow(other.window.highest()),
                    nowNanos))
        .orElseGet(() -> new Sessions.Session(derived.get(), new ReplayWindow(), nowNanos));
  }

  private static Optional<DropReason> shapeFault(byte[] datagram, int offset, int length) {
    if (length < FrameHeader.OVERHEAD) {
      return Optional.of(DropReason.TOO_SHORT);
    }
    if (length > FrameHeader.FRAME_LENGTH_MAX) {
      return Optional.of(DropReason.TOO_LONG);
    }
    return datagram[offset] == FrameHeader.VERSION
        ? Optional.empty()
        : Optional.of(DropReason.BAD_VERSION);
  }

  private Optional<DropReason> replayFault(
      FrameHeader header,
      Optional<Sessions.Session> known,
      Optional<Sessions.Session> earlier,
      long unixSeconds,
      long nowNanos) {
    if (known.isPresent()) {
      return known.get().window.admits(header.counter())
          ? Optional.empty()
          : Optional.of(DropReason.REPLAY);
    }
    if (header.counter() <= 0) {
      return Optional.of(DropReason.REPLAY);
    }
    if (earlier.isPresent()) {
      // The session is known under another key, so the counter shows the frame's age. A rotation
      // thus succeeds despite a flood of forged sessions.
      boolean recent = header.counter() > earlier.get().window.highest() - ReplayWindow.WIDTH;
      return recent ? Optional.empty() : Optional.of(DropReason.REPLAY);
    }
    // For 0.5 members: they respond to no challenge.
    int differenceSeconds = header.reliesOnClock() ? header.secondsAheadOf(unixSeconds) : 0;
    if (Math.abs((long) differenceSeconds) > CLOCK_TOLERANCE_SECONDS) {
      return Optional.of(DropReason.STALE);
    }
    return sessions.tryTakeDerivation(nowNanos)
        ? Optional.empty()
        : Optional.of(DropReason.TOO_MANY_SESSIONS);
  }

  private Optional<byte[]> decrypt(
      Sessions.Session session,
      FrameHeader header,
      FrameRoute route,
      byte[] datagram,
      int offset,
      int length) {
    Cipher cipher = ciphers.take(header.session());
    try {
      cipher.init(Cipher.DECRYPT_MODE, session.key, FrameHeader.parameters(datagram, offset));
      cipher.updateAAD(route.associatedData(datagram, offset, cluster));
      return Optional.of(
          cipher.doFinal(datagram, offset + FrameHeader.LENGTH, length - FrameHeader.LENGTH));
    } catch (AEADBadTagException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("opening fails by its tag only", e);
    } finally {
      ciphers.put(header.session(), cipher);
    }
  }

  private Opened admit(
      Sessions.Id id, Sessions.Session used, FrameHeader header, byte[] data, long nowNanos) {
    Optional<Sessions.Session> session = sessions.add(id, used, nowNanos);
    if (session.isEmpty()) {
      return new Opened.Dropped(DropReason.TOO_MANY_SESSIONS);
    }
    Long floor = sessions.floorOf(header.session());
    if ((floor != null && header.counter() <= floor)
        || !session.get().window.accept(header.counter())) {
      return new Opened.Dropped(DropReason.REPLAY);
    }
    session.get().touch(nowNanos);
    return new Opened.Frame(header, data, floor != null || header.reliesOnClock());
  }
}
