package dev.starling.kube.client.transport;

import static io.fabric8.kubernetes.client.utils.Utils.isNullOrEmpty;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.CertUtils;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * Trusts only the cluster's CA, as kubectl does. fabric8 also trusts the JDK's public CAs, so any
 * of them could certify a fake API server, which would then supply the cluster key. {@code
 * RealApiIT.anAuthorityThatOnlyTheJdkTrustsVouchesForNoApiServer} shows the refusal.
 */
final class ClusterTrust {
  private ClusterTrust() {}

  /** Trusts the certificates that {@code config} names, if any, and no others. */
  static TrustManager[] of(Config config) throws IOException, GeneralSecurityException {
    if (config.isTrustCerts()
        || (isNullOrEmpty(config.getCaCertData()) && isNullOrEmpty(config.getCaCertFile()))) {
      return SSLUtils.trustManagers(config);
    }
    try (InputStream named =
        CertUtils.getInputStreamFromDataOrFile(config.getCaCertData(), config.getCaCertFile())) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(named)) {
        store.setCertificateEntry("authority-" + store.size(), each);
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      return trust.getTrustManagers();
    }
  }
}
