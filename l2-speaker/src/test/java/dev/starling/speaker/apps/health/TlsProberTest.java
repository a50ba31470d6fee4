package dev.starling.speaker.apps.health;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.CheckResult;
import dev.starling.membership.tls.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HTTPS checks against files that OpenSSL has written. */
@Tag("timed")
class TlsProberTest {
  private static final String PKI =
      """
      ec='-newkey ec -pkeyopt ec_paramgen_curve:P-256'
      make() { name=$1; shift; openssl req -x509 -nodes -subj /CN=$name -keyout $name.key -out $name.crt "$@"; }
      make ca $ec; make stranger $ec
      signed='-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE'
      make server $ec $signed -addext subjectAltName=DNS:kubernetes
      make ec $ec $signed; make rsa -newkey rsa:2048 $signed; make ed -newkey ed25519 $signed
      openssl pkey -in ec.key -traditional -out sec1.key
      openssl pkey -in rsa.key -traditional -out pkcs1.key
      openssl pkey -in ec.key -aes128 -passout pass:secret -out locked.key
      { openssl ecparam -name prime256v1; cat sec1.key ec.crt ca.crt; } | sed 's/$/\\r/' >both.pem
      cat stranger.crt ca.crt >bundle.crt
      openssl pkcs12 -export -in server.crt -inkey server.key -passout pass:secret -out server.p12
      """;

  @TempDir static Path folder;

  @BeforeAll
  static void writeFiles() throws IOException, InterruptedException {
    Path log = folder.resolve("log");
    Process openssl =
        new ProcessBuilder("sh", "-ec", PKI)
            .directory(folder.toFile())
            .redirectError(log.toFile())
            .start();
    assertThat(openssl.waitFor(Duration.ofMinutes(1))).isTrue();
    assertThat(openssl.exitValue()).as(Files.readString(log)).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                                    | ''
          caFile: bundle.crt, host: kubernetes                  | ''
          caFile: ca.crt, host: 'kubernetes:6443'               | ''
          caFile: stranger.crt, verify: false                   | ''
          caFile: ca.crt                                        | No subject alternative names matching IP address 127.0.0.1
          caFile: stranger.crt, host: kubernetes                | PKIX path building failed
          verify: true, host: kubernetes                        | PKIX path building failed
          caFile: missing.crt                                   | cannot read missing.crt: no such file
          caFile: ca.key                                        | ca.key: has no PEM certificate
          caFile: /dev/zero                                     | is not a regular file
          certFile: ec.crt                                      | name the key's file as keyFile
          certFile: ec.crt, keyFile: locked.key                 | has a passphrase
          certFile: ec.crt, keyFile: server.key                 | does not belong to the certificate
          certFile: ec.crt, keyFile: pkcs1.key                  | not the certificate's
          """)
  void theServerIsVerifiedOnlyOnRequest(String options, String error)
      throws IOException, GeneralSecurityException, InterruptedException {
    try (ScriptedServer server = server(false)) {
      CheckResult result = prober(server, options).run();
      if (error.isEmpty()) {
        assertThat(result).isEqualTo(CheckResult.PASSED);
      } else {
        assertThat(result.kind()).isEqualTo(CheckResult.Kind.FAILED);
        assertThat(result.error().reveal()).contains(error);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ec.crt, ec.key, CN=ec",
    "ec.crt, sec1.key, CN=ec",
    "rsa.crt, rsa.key, CN=rsa",
    "rsa.crt, pkcs1.key, CN=rsa",
    "ed.crt, ed.key, CN=ed",
    "both.pem, null, CN=ec"
  })
  void eachFormOfKeyAuthenticates(String certificate, String key, String subject)
      throws IOException, GeneralSecurityException, InterruptedException {
    try (ScriptedServer server = server(true)) {
      assertThat(prober(server, "certFile: " + certificate + ", keyFile: " + key).run())
          .isEqualTo(CheckResult.PASSED);
      assertThat(server.client()).isEqualTo(subject);
    }
  }

  @Test
  void renewedFilesAreReadAgain()
      throws IOException, GeneralSecurityException, InterruptedException {
    try (ScriptedServer server = server(true)) {
      CheckProber prober = prober(server, "certFile: live.crt, keyFile: live.key");
      assertThat(prober.run().error().reveal()).contains("no such file");
      for (String name : new String[] {"ec", "rsa"}) {
        Files.copy(folder.resolve(name + ".crt"), folder.resolve("live.crt"), REPLACE_EXISTING);
        Files.copy(folder.resolve(name + ".key"), folder.resolve("live.key"), REPLACE_EXISTING);
        assertThat(prober.run()).isEqualTo(CheckResult.PASSED);
        assertThat(server.client()).isEqualTo("CN=" + name);
      }
    }
  }

  private static CheckProber prober(ScriptedServer server, String options) {
    String url = "https://127.0.0.1:" + server.socket().getLocalPort() + "/readyz";
    return Probers.of("{http: '" + url + "', timeout: 20s, " + options + "}", folder);
  }

  private static ScriptedServer server(boolean needsCertificate)
      throws IOException, GeneralSecurityException {
    char[] password = "secret".toCharArray();
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(folder.resolve("server.p12"))) {
      store.load(in, password);
    }
    var ca = Pem.certificates(Files.readString(folder.resolve("ca.crt"))).getFirst();
    store.setCertificateEntry("ca", ca);
    var keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, password);
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    var socket =
        (SSLServerSocket)
            context
                .getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    socket.setNeedClientAuth(needsCertificate);
    return new ScriptedServer(socket, ScriptedServer.OK);
  }
}
