package dev.starling.kube.client.transport;

import io.fabric8.kubernetes.client.OAuthTokenProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A bearer token in a file that the kubelet renews. A failed read keeps the last token. */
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
