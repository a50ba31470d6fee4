package dev.starling.kube.client.transport;

import io.fabric8.kubernetes.client.OAuthTokenProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A bearer token in a file that the kubelet renews. The token expires, so one that was read only at
 * the start would later get 401 for every request. The file is therefore read for each request. A
 * failed read keeps the last token. {@code ApiConnectionIT.aTokenThatWasRenewedIsUsedAtOnce} shows
 * the renewal.
 */
public final class TokenFile implements OAuthTokenProvider {
  private final Path path;
  private volatile @Nullable String last;

  public TokenFile(Path path) {
    this(path, null);
  }

  /** {@code initial} serves until the file has been read. */
  TokenFile(Path path, @Nullable String initial) {
    this.path = path;
    last = initial;
  }

  @Override
  public @Nullable String getToken() {
    try {
      last = Files.readString(path).strip();
    } catch (IOException _) {
      // Keep the last token. If there is none, the server's 401 is logged.
    }
    return last;
  }
}
