package dev.starling.kube.client.transport;

import static io.fabric8.kubernetes.client.utils.Utils.isNullOrEmpty;

import dev.starling.membership.tls.ClientCertificate;
import dev.starling.membership.tls.Pem;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.CertUtils;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;

/**
 * Reads the client certificate and key of a kubeconfig. fabric8 guesses the key's algorithm, and
 * misreads most but RSA. Without this class, a kubeconfig with such a key would work with kubectl
 * and fail with Starling. {@code ClientKeysTest} tries each usual kind.
 */
final class ClientKeys {
  private ClientKeys() {}

  static KeyManager[] of(Config config) throws IOException, GeneralSecurityException {
    String certificate = read(config.getClientCertData(), config.getClientCertFile());
    String key = read(config.getClientKeyData(), config.getClientKeyFile());
    if (certificate.isEmpty() || key.isEmpty()) {
      return new KeyManager[0];
    }
    try {
      List<X509Certificate> chain = Pem.certificates(certificate);
      var secret = Pem.privateKey(key, chain.getFirst().getPublicKey());
      return new KeyManager[] {new ClientCertificate(chain, secret)};
    } catch (GeneralSecurityException e) {
      throw new GeneralSecurityException("the client certificate or key: " + e.getMessage(), e);
    }
  }

  private static String read(String data, String file) throws IOException {
    if (isNullOrEmpty(data) && isNullOrEmpty(file)) {
      return "";
    }
    try (InputStream in = CertUtils.getInputStreamFromDataOrFile(data, file)) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  /** Runs {@code action} while the key is hidden, because fabric8 would read it once more. */
  static void hiddenFrom(Config config, Runnable action) {
    String data = config.getClientKeyData();
    String file = config.getClientKeyFile();
    config.setClientKeyData(null);
    config.setClientKeyFile(null);
    try {
      action.run();
    } finally {
      config.setClientKeyData(data);
      config.setClientKeyFile(file);
    }
  }
}
