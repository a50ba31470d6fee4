package dev.starling.kube.write;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.function.Supplier;

/**
 * Makes the cluster keys that speakers write into the Secret, at the first start and at each
 * rotation. The key authenticates the speakers' messages, so it comes from {@link SecureRandom}: an
 * attacker who guessed it could forge them. It has the form that {@code starling keygen} prints, 32
 * random bytes as base64url.
 */
public final class RandomKey implements Supplier<String> {
  private static final int KEY_BYTES = 32;

  private final SecureRandom random = new SecureRandom();

  public RandomKey() {}

  @Override
  public String get() {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(key);
  }
}
