package dev.starling.kube.client.transport;

import static io.fabric8.kubernetes.client.utils.Utils.isNotNullOrEmpty;
import static io.fabric8.kubernetes.client.utils.Utils.isNullOrEmpty;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.Context;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.api.model.NamedCluster;
import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The current context of a kubeconfig, including the fields that fabric8 ignores.
 *
 * <p>An operator expects a file that works with kubectl to work here. fabric8 alone would silently
 * skip some fields, such as {@code tokenFile}, and the only symptom would be a refused request. So
 * this class applies those that it can, lists the others for a warning, and refuses a file whose
 * context leads to no server. {@code KubeconfigTest} shows each.
 */
public final class KubeconfigFile {
  private static final int HTTP_PORT = 80;

  private final Path file;
  private final Cluster cluster;
  private final AuthInfo user;
  private final List<String> ignored = new ArrayList<>();
  private final ConfigBuilder config;

  /**
   * Parses the file.
   *
   * @throws IOException if its current context leads to no server, or a field cannot be used
   */
  public KubeconfigFile(Path file) throws IOException {
    this.file = file;
    var all = KubeConfigUtils.parseConfig(file.toFile());
    String current = all.getCurrentContext();
    Context context =
        find(all.getContexts(), NamedContext::getName, current, NamedContext::getContext);
    if (context == null) {
      throw invalid(
          isNullOrEmpty(current)
              ? "current-context is not set"
              : "current-context names " + current + ", which is not among the contexts");
    }
    Cluster named =
        find(
            all.getClusters(),
            NamedCluster::getName,
            context.getCluster(),
            NamedCluster::getCluster);
    if (named == null || isNullOrEmpty(named.getServer())) {
      throw invalid("context " + current + " names no cluster that has a server");
    }
    cluster = named;
    AuthInfo found =
        find(all.getUsers(), NamedAuthInfo::getName, context.getUser(), NamedAuthInfo::getUser);
    if (found == null && isNotNullOrEmpty(context.getUser())) {
      ignored.add("user " + context.getUser() + " (not among the users)");
    }
    user = Objects.requireNonNullElseGet(found, AuthInfo::new);
    findIgnoredFields();
    config = configure();
  }

  /** The last entry of a name counts, as in fabric8. */
  private static <N, T> @Nullable T find(
      @Nullable List<N> entries,
      Function<N, String> nameOf,
      @Nullable String name,
      Function<N, T> valueOf) {
    T found = null;
    for (N entry : entries == null ? List.<N>of() : entries) {
      if (name != null && name.equals(nameOf.apply(entry))) {
        found = valueOf.apply(entry);
      }
    }
    return found;
  }

  private void findIgnoredFields() {
    ignoreIf(isNotNullOrEmpty(user.getAs()), "as");
    ignoreIf(isNotNullOrEmpty(user.getAsUid()), "as-uid");
    ignoreIf(user.getAsGroups() != null && !user.getAsGroups().isEmpty(), "as-groups");
    ignoreIf(isNotNullOrEmpty(user.getAsUserExtra()), "as-user-extra");
    var provider = user.getAuthProvider();
    if (provider != null && !"oidc".equalsIgnoreCase(provider.getName())) {
      ignored.add("auth-provider " + provider.getName() + " (its stored token is never renewed)");
    }
    var exec = user.getExec();
    ignoreIf(
        exec != null && Boolean.TRUE.equals(exec.getProvideClusterInfo()),
        "exec.provideClusterInfo");
    ignored.addAll(cluster.getAdditionalProperties().keySet());
    ignored.addAll(user.getAdditionalProperties().keySet());
  }

  private void ignoreIf(boolean set, String field) {
    if (set) {
      ignored.add(field);
    }
  }

  /** Returns the fields of the cluster and the user that are set and have no effect. */
  public List<String> ignored() {
    return List.copyOf(ignored);
  }

  public ConfigBuilder config() {
    return config;
  }

  private ConfigBuilder configure() throws IOException {
    ConfigBuilder builder = new ConfigBuilder(Config.fromKubeconfig(file.toFile()));
    if (isNotNullOrEmpty(user.getTokenFile())) {
      builder.withOauthTokenProvider(tokenFile());
    }
    if (isNotNullOrEmpty(cluster.getProxyUrl())) {
      proxy(builder);
    }
    String name = cluster.getTlsServerName();
    if (isNotNullOrEmpty(name)) {
      try {
        var _ = ServerName.indication(name);
      } catch (IllegalArgumentException _) {
        throw invalid("tls-server-name " + name + " is neither a host name nor an IP address");
      }
    }
    return builder;
  }

  /** As in client-go, the file takes precedence over {@code token} once it can be read. */
  private TokenFile tokenFile() throws IOException {
    Path path = file.toAbsolutePath().resolveSibling(user.getTokenFile());
    if (isNullOrEmpty(user.getToken()) && !(Files.isReadable(path) && !Files.isDirectory(path))) {
      throw invalid("tokenFile " + path + " cannot be read");
    }
    return new TokenFile(path, user.getToken());
  }

  /** The messages leave the URL out, because it may hold a password. */
  private void proxy(ConfigBuilder builder) throws IOException {
    URI uri;
    try {
      uri = new URI(cluster.getProxyUrl());
    } catch (URISyntaxException _) {
      throw invalid("proxy-url is not a URL");
    }
    boolean tls = "https".equals(uri.getScheme());
    if (!(tls || "http".equals(uri.getScheme())) || uri.getHost() == null) {
      throw invalid("proxy-url must have the form http://HOST:PORT");
    }
    if (tls) {
      ignored.add("TLS to the proxy-url (plain HTTP is used)");
    } else if (uri.getUserInfo() == null) {
      // fabric8 takes the proxy's scheme for the server's, and so bypasses an http:// proxy.
      String proxy =
          "http://" + uri.getHost() + ":" + (uri.getPort() < 0 ? HTTP_PORT : uri.getPort());
      builder.withHttpProxy(proxy).withHttpsProxy(proxy);
    } else if (!cluster.getServer().startsWith("http://")) {
      ignored.add("proxy-url with a user and password (the server is reached directly)");
    }
  }

  private IOException invalid(String why) {
    return new IOException("kubeconfig " + file + ": " + why);
  }
}
