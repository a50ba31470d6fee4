package dev.starling.kube.write.rules;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of the Secret with the key, without its content.
 *
 * @param createdAt its {@code creationTimestamp}
 * @param rotatedAt its annotation {@link KeyRotation#ROTATED_AT}, or null
 */
public record KeySecret(String resourceVersion, Instant createdAt, @Nullable String rotatedAt) {}
