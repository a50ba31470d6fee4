package dev.starling.kube.client.transport;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.security.GeneralSecurityException;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * fabric8's HTTP client, together with the JDK's client that carries its requests.
 *
 * <p>fabric8's defaults do not suit a speaker in three ways. They trust public CAs and misread
 * client keys, so this class supplies its own TLS context. They let each stream buffer a quarter of
 * the default heap. And fabric8 closes no connection, so each replaced client would leave its
 * sockets and threads to the garbage collector.
 */
public final class Transport implements AutoCloseable {
  /** The JDK's default lets each stream buffer 16 MiB for a slow reader, on a heap of 64 MiB. */
  private static final String STREAM_WINDOW_BYTES = Integer.toString(256 << 10);

  private final HttpClient http;
  private final java.net.http.HttpClient jdk;

  /** Connects to nothing yet. {@code counter} sees every request. */
  public Transport(Config config, Interceptor counter)
      throws IOException, GeneralSecurityException {
    System.getProperties().putIfAbsent("jdk.httpclient.windowsize", STREAM_WINDOW_BYTES);
    SSLContext tls = SSLUtils.sslContext(ClientKeys.of(config), ClusterTrust.of(config));
    String name = config.getTlsServerName();
    Factory factory = new Factory(name == null || name.isEmpty() ? tls : ServerName.of(tls, name));
    HttpClient.Builder builder = factory.newBuilder();
    // The second factory serves an OIDC issuer, to which the cluster's TLS settings do not apply.
    ClientKeys.hiddenFrom(
        config,
        () ->
            HttpClientUtils.applyCommonConfiguration(config, builder, new JdkHttpClientFactory()));
    // fabric8 would warn that it does not support the name.
    builder.tlsServerName("");
    http = builder.addOrReplaceInterceptor("COUNT", counter).build();
    jdk = Objects.requireNonNull(factory.built);
  }

  public HttpClient http() {
    return http;
  }

  /** Closes all connections. fabric8 alone would leave them to the garbage collector. */
  @Override
  public void close() {
    jdk.shutdownNow();
    http.close();
  }

  private static final class Factory extends JdkHttpClientFactory {
    private final SSLContext tls;
    private java.net.http.@Nullable HttpClient built;

    Factory(SSLContext tls) {
      this.tls = tls;
    }

    @Override
    protected void additionalConfig(java.net.http.HttpClient.Builder builder) {
      builder.sslContext(tls);
    }

    /** fabric8 does not expose the client that it builds, so this builder records it. */
    @Override
    protected java.net.http.HttpClient.Builder createNewHttpClientBuilder() {
      java.net.http.HttpClient.Builder real = super.createNewHttpClientBuilder();
      InvocationHandler recording =
          (proxy, method, arguments) -> {
            try {
              Object result = method.invoke(real, arguments);
              if (result instanceof java.net.http.HttpClient client) {
                built = client;
              }
              return result instanceof java.net.http.HttpClient.Builder ? proxy : result;
            } catch (InvocationTargetException e) {
              throw Objects.requireNonNullElse(e.getCause(), e);
            }
          };
      return (java.net.http.HttpClient.Builder)
          Proxy.newProxyInstance(
              Transport.class.getClassLoader(),
              new Class<?>[] {java.net.http.HttpClient.Builder.class},
              recording);
    }
  }
}
