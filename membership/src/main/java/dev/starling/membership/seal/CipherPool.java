package dev.starling.membership.seal;

import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicReferenceArray;
import javax.crypto.Cipher;
import org.jspecify.annotations.Nullable;

/**
 * AES-GCM engines for reuse: making one costs more than sealing a frame. A session mostly gets the
 * engine that it had before, which has its key expanded already.
 */
final class CipherPool {
  private static final int SLOTS = 64;

  private final AtomicReferenceArray<@Nullable Cipher> idle = new AtomicReferenceArray<>(SLOTS);

  /** An engine that nobody else uses until {@link #give}. */
  Cipher take(long session) {
    Cipher cipher = idle.getAndSet(slot(session), null);
    if (cipher != null) {
      return cipher;
    }
    try {
      return Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
  }

  /** Returns an engine; one too many is let go. */
  void give(long session, Cipher cipher) {
    idle.set(slot(session), cipher);
  }

  private static int slot(long session) {
    return (int) session & (SLOTS - 1);
  }
}
