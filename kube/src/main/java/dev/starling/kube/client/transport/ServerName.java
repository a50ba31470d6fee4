package dev.starling.kube.client.transport;

import java.net.InetAddress;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Implements a kubeconfig's {@code tls-server-name}: the name replaces the URL's host in SNI and in
 * the check of the certificate. The JDK's HTTP client has no setting for that.
 *
 * <p>Such a kubeconfig reaches the API server through a tunnel or a proxy, at an address that the
 * server's certificate does not list. Without this class, each handshake would fail. {@code
 * RealApiIT.tlsServerNameReplacesTheHostInSniAndInTheCertificateCheck} shows that.
 */
final class ServerName extends SSLContextSpi {
  private final SSLContext real;
  private final String name;
  private final List<SNIServerName> indicated;

  private ServerName(SSLContext real, String name) {
    this.real = real;
    this.name = name;
    indicated = indication(name);
  }

  /** Returns a context like {@code real} whose engines expect the server {@code name}. */
  static SSLContext of(SSLContext real, String name) {
    return new SSLContext(new ServerName(real, name), real.getProvider(), real.getProtocol()) {};
  }

  /**
   * Returns the SNI for a name; none for an IP address (RFC 6066, section 3).
   *
   * @throws IllegalArgumentException if it is neither a host name nor an address
   */
  static List<SNIServerName> indication(String name) {
    try {
      var _ = InetAddress.ofLiteral(name);
      return List.of();
    } catch (IllegalArgumentException _) {
      return List.of(new SNIHostName(name.replaceFirst("\\.$", "")));
    }
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    return new FixedSniEngine(real.createSSLEngine(name, port), indicated);
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    return engineCreateSSLEngine(name, -1);
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
      throws KeyManagementException {
    real.init(keys, trust, random);
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    throw new UnsupportedOperationException("a socket would not check the name " + name);
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    return real.getServerSocketFactory();
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    return real.getServerSessionContext();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    return real.getClientSessionContext();
  }

  @Override
  protected SSLParameters engineGetDefaultSSLParameters() {
    return real.getDefaultSSLParameters();
  }

  @Override
  protected SSLParameters engineGetSupportedSSLParameters() {
    return real.getSupportedSSLParameters();
  }
}
