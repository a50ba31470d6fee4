package dev.starling.kube.write.rules;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of the Secret with the cluster key. A watch supplies it, and {@link KeyRotation}
 * takes the key's age from it, and the version on which its write is conditional. It has no
 * content, so the writer never holds the current key.
 *
 * @param createdAt its {@code creationTimestamp}
 * @param rotatedAt its annotation {@link KeyRotation#ROTATED_AT}, or null
 */
public record KeySecret(String resourceVersion, Instant createdAt, @Nullable String rotatedAt) {}
