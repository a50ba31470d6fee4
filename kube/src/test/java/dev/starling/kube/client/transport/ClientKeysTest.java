package dev.starling.kube.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("timed")
class ClientKeysTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "RSA, openssl genrsa -traditional 2048",
    "EC, openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256",
    "EC, openssl ecparam -name prime256v1 -genkey",
    "EdDSA, openssl genpkey -algorithm ed25519"
  })
  void theClientHasAKeyOfEachUsualKind(String algorithm, String generate)
      throws IOException, InterruptedException, GeneralSecurityException {
    String script = generate + " >key && openssl req -x509 -key key -subj /CN=test -out crt";
    Process openssl = new ProcessBuilder("sh", "-c", script).directory(folder.toFile()).start();
    assertThat(openssl.waitFor(Duration.ofMinutes(1))).isTrue();
    assertThat(openssl.exitValue()).isZero();
    Config config = Config.empty();
    config.setClientCertFile(folder.resolve("crt").toString());
    config.setClientKeyFile(folder.resolve("key").toString());

    new Transport(config, new Interceptor() {}).close();

    var keys = (X509ExtendedKeyManager) ClientKeys.of(config)[0];
    String alias = keys.chooseEngineClientAlias(new String[] {algorithm}, null, null);
    assertThat(keys.getPrivateKey(alias).getAlgorithm()).isEqualTo(algorithm);
  }
}
