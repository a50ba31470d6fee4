package dev.starling.speaker.apps.health;

import dev.starling.membership.tls.ClientCertificate;
import dev.starling.membership.tls.Pem;
import dev.starling.settings.config.health.CheckProbe;
import dev.starling.settings.host.SettingsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The TLS side of one check or webhook. It reads its PEM files again when they change. */
public final class TlsClient {
  private static final int FILE_MAX = 1 << 20;

  /** A resumed session skips the certificates, so this bounds how late an expiry is noticed. */
  private static final int SESSION_SECONDS = 300;

  private static final int SESSIONS_MAX = 2;
  private static final String DNS_NAME =
      "(?=.*[a-zA-Z])([a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(\\.(?=.)|$))+";

  private final CheckProbe.Tls settings;
  private final String serverName;
  private final boolean sendsName;
  private final Path settingsFile;
  private List<String> loaded = List.of();
  private @Nullable SSLContext context;

  /** {@code serverName} is a host name or an IP address. */
  TlsClient(CheckProbe.Tls settings, String serverName, Path settingsFile) {
    this.settings = settings;
    this.serverName = serverName;
    this.sendsName = serverName.matches(DNS_NAME);
    this.settingsFile = settingsFile;
  }

  /** Returns a context that trusts the CAs in the PEM file with this absolute path. */
  public static SSLContext trusting(String caFile) throws IOException {
    var settings =
        new CheckProbe.Tls(/* verify= */ true, caFile, /* certFile= */ null, /* keyFile= */ null);
    var client = new TlsClient(settings, /* serverName= */ "", Path.of("/"));
    client.refresh();
    return Objects.requireNonNull(client.context);
  }

  /** Loads the files if they have changed, or throws what is wrong with one. */
  void refresh() throws IOException {
    List<String> stamps = new ArrayList<>();
    for (String name : new String[] {settings.caFile(), settings.certFile(), settings.keyFile()}) {
      stamps.add(name == null ? "" : stamp(name));
    }
    if (stamps.equals(loaded)) {
      return;
    }
    try {
      SSLContext next = SSLContext.getInstance("TLS");
      next.init(keyManagers(), trustManagers(), null);
      next.getClientSessionContext().setSessionTimeout(SESSION_SECONDS);
      next.getClientSessionContext().setSessionCacheSize(SESSIONS_MAX);
      context = next;
      loaded = stamps;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS: " + e.getMessage(), e);
    }
  }

  /** Layers TLS over a connected socket; {@link #refresh} must have succeeded. */
  Socket wrap(Socket socket) throws IOException {
    var factory = Objects.requireNonNull(context).getSocketFactory();
    SSLSocket secure = (SSLSocket) factory.createSocket(socket, serverName, socket.getPort(), true);
    SSLParameters parameters = secure.getSSLParameters();
    if (settings.verify()) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    if (sendsName) {
      parameters.setServerNames(List.of(new SNIHostName(serverName)));
    }
    secure.setSSLParameters(parameters);
    return secure;
  }

  private KeyManager[] keyManagers() throws IOException {
    String certFile = settings.certFile();
    String keyFile = settings.keyFile();
    if (certFile == null || keyFile == null) {
      return new KeyManager[0];
    }
    List<X509Certificate> chain = parse(certFile, Pem::certificates);
    var key = parse(keyFile, text -> Pem.privateKey(text, chain.getFirst().getPublicKey()));
    return new KeyManager[] {new ClientCertificate(chain, key)};
  }

  /** Returns null for the Java runtime's CAs. */
  private TrustManager @Nullable [] trustManagers() throws IOException, GeneralSecurityException {
    if (!settings.verify()) {
      return new TrustManager[] {new Unverified()};
    }
    String caFile = settings.caFile();
    if (caFile == null) {
      return null;
    }
    KeyStore authorities = KeyStore.getInstance("PKCS12");
    authorities.load(null, null);
    for (X509Certificate certificate : parse(caFile, Pem::certificates)) {
      authorities.setCertificateEntry("ca" + authorities.size(), certificate);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(authorities);
    return factory.getTrustManagers();
  }

  private String stamp(String name) throws IOException {
    BasicFileAttributes file;
    try {
      file = Files.readAttributes(settingsFile.resolveSibling(name), BasicFileAttributes.class);
    } catch (IOException e) {
      throw unreadable(name, e);
    } catch (InvalidPathException e) {
      throw new IOException(SettingsFiles.fault(e), e);
    }
    if (!file.isRegularFile() || file.size() > FILE_MAX) {
      throw new IOException(name + " is not a regular file of at most 1 MiB");
    }
    return file.fileKey() + " " + file.lastModifiedTime() + " " + file.size();
  }

  private <T> T parse(String name, Parser<T> parser) throws IOException {
    try (InputStream in = Files.newInputStream(settingsFile.resolveSibling(name))) {
      return parser.parse(new String(in.readNBytes(FILE_MAX), StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw unreadable(name, e);
    } catch (GeneralSecurityException e) {
      throw new IOException(name + ": " + e.getMessage(), e);
    }
  }

  private static IOException unreadable(String name, IOException cause) {
    return new IOException("cannot read " + name + ": " + SettingsFiles.reason(cause), cause);
  }

  private interface Parser<T> {
    T parse(String text) throws GeneralSecurityException;
  }
}
