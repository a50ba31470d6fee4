package dev.starling.kube.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.kube.CapturedLog;
import dev.starling.kube.FakeApi;
import dev.starling.kube.watch.RealApiIT;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each field of a kubeconfig takes effect, or is named. {@link RealApiIT} has the TLS cases. */
@Tag("timed")
public class KubeconfigTest {
  private static final String SERVER = "server: 'https://127.0.0.1:1'";

  @TempDir private Path folder;

  /** Writes a kubeconfig with these fields into {@code folder}. */
  public static KubeAccess write(Path folder, String cluster, String user) throws IOException {
    String text =
        "clusters: [{name: c, cluster: {"
            + cluster
            + "}}]\nusers: [{name: u, user: {"
            + user
            + "}}, {name: unused, user: {as: other}}]\n"
            + "contexts: [{name: x, context: {cluster: c, user: u}}]\ncurrent-context: x\n";
    return new KubeAccess.Kubeconfig(Files.writeString(folder.resolve("config"), text));
  }

  @Test
  void aTokenFileIsRelativeToTheKubeconfigAndIsReadForEachRequest() throws IOException {
    try (FakeApi server = new FakeApi();
        ApiConnection api = open("server: '" + server.url() + "'", "token: t, tokenFile: token")) {
      server.answer(
          "/api",
          exchange -> {
            FakeApi.send(exchange, 200, "" + exchange.getRequestHeaders().get("Authorization"));
            return true;
          });
      assertThat(read(api)).isEqualTo("[Bearer t]");
      Files.writeString(folder.resolve("token"), "one\n");
      assertThat(read(api)).isEqualTo("[Bearer one]");
      Files.writeString(folder.resolve("token"), "two\n");
      assertThat(read(api)).isEqualTo("[Bearer two]");
    }
  }

  @Test
  void aRequestFailsLikeAnyOtherIfItsClientHasJustBeenClosed() throws IOException {
    try (FakeApi server = new FakeApi();
        ApiConnection api = open("server: '" + server.url() + "'", "token: t")) {
      api.http().close();

      assertThatThrownBy(() -> read(api)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void anHttpProxyCarriesTheConnectionToAnHttpsServer()
      throws ExecutionException, IOException, InterruptedException, TimeoutException {
    try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ApiConnection api =
            open(SERVER + ", proxy-url: 'http://127.0.0.1:" + proxy.getLocalPort() + "'", "")) {
      FutureTask<String> request =
          new FutureTask<>(
              () -> {
                try (proxy;
                    Socket socket = proxy.accept()) {
                  return new String(socket.getInputStream().readNBytes(19), StandardCharsets.UTF_8);
                }
              });
      Thread.ofVirtual().start(request);
      assertThatThrownBy(() -> read(api)).isInstanceOf(IOException.class);
      assertThat(request.get(5, TimeUnit.SECONDS)).isEqualTo("CONNECT 127.0.0.1:1");
    }
  }

  @Test
  void fieldsWithoutEffectAreNamedWithoutTheirValues() throws IOException {
    assertThat(warnings(SERVER + ", tls-server-name: api, disable-compression: true", "token: t"))
        .isEmpty();
    assertThat(
            warnings(
                SERVER + ", proxy-url: 'http://me:hunter2@127.0.0.1:1', tlsServerName: api",
                "as: a, as-uid: '1', as-groups: [g], as-user-extra: {k: [v]}, token-file: f,"
                    + " auth-provider: {name: gcp}"))
        .singleElement()
        .asString()
        .contains("as, as-uid, as-groups, as-user-extra, auth-provider gcp")
        .contains("proxy-url", "tlsServerName", "token-file")
        .doesNotContain("hunter2");
    assertThat(warnings(SERVER + ", proxy-url: 'https://127.0.0.1:1'", ""))
        .singleElement()
        .asString()
        .contains("TLS to the proxy-url");
  }

  @Test
  void aFieldThatCannotBeUsedIsNamed() {
    assertThatThrownBy(() -> open(SERVER, "tokenFile: missing"))
        .hasMessageEndingWith("tokenFile " + folder.resolve("missing") + " cannot be read");
    assertThatThrownBy(() -> open(SERVER + ", proxy-url: 'socks5://127.0.0.1:1'", ""))
        .hasMessageContaining("proxy-url must have the form http://HOST:PORT");
    assertThatThrownBy(() -> open(SERVER + ", tls-server-name: 'api:6443'", ""))
        .hasMessageContaining("tls-server-name api:6443 is neither");
    assertThatThrownBy(() -> open("", "")).hasMessageContaining("no cluster that has a server");
  }

  @Test
  void aFileWithoutACurrentContextIsRefused() throws IOException {
    var access = new KubeAccess.Kubeconfig(Files.writeString(folder.resolve("c"), "kind: Config"));
    assertThatThrownBy(() -> new ApiConnection(access, KubeTimes.DEFAULTS))
        .hasMessageEndingWith("current-context is not set");
  }

  private List<String> warnings(String cluster, String user) throws IOException {
    try (CapturedLog log = new CapturedLog(ApiConnection.class)) {
      open(cluster, user).close();
      return log.lines();
    }
  }

  private ApiConnection open(String cluster, String user) throws IOException {
    return new ApiConnection(write(folder, cluster, user), KubeTimes.DEFAULTS);
  }

  private static String read(ApiConnection api) throws IOException {
    try (InputStream in = api.get("/api", 10_000, 10_000)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
