package dev.starling.membership.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/** Reads certificates and private keys from PEM text, which may hold both. */
public final class Pem {
  private static final Pattern CERTIFICATE = block("CERTIFICATE");
  private static final Pattern KEY = block("(?:RSA |EC )?PRIVATE KEY");

  private Pem() {}

  private static Pattern block(String label) {
    return Pattern.compile("-----BEGIN (" + label + ")-----([A-Za-z0-9+/=\\s]*+)-----END \\1-----");
  }

  /** Returns the certificates in their order; at least one. */
  public static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<X509Certificate> certificates = new ArrayList<>();
    for (Matcher block = CERTIFICATE.matcher(text); block.find(); ) {
      var der = new ByteArrayInputStream(decode(block));
      certificates.add((X509Certificate) factory.generateCertificate(der));
    }
    if (certificates.isEmpty()) {
      throw new GeneralSecurityException("has no PEM certificate");
    }
    return certificates;
  }

  /** Returns the private key of {@code certified}, from PKCS#8, PKCS#1 or SEC1. */
  public static PrivateKey privateKey(String text, PublicKey certified)
      throws GeneralSecurityException {
    Matcher block = KEY.matcher(text);
    if (!block.find()) {
      throw new GeneralSecurityException(
          text.contains("ENCRYPTED")
              ? "the key has a passphrase; remove it with openssl pkey"
              : "has no PEM private key; name the key's file as keyFile");
    }
    byte[] der = decode(block);
    try {
      if (!block.group(1).equals("PRIVATE KEY")) {
        // The JDK reads only PKCS#8, which wraps the older forms and names the algorithm.
        var algorithm = SubjectPublicKeyInfo.getInstance(certified.getEncoded()).getAlgorithm();
        der = new PrivateKeyInfo(algorithm, der).getEncoded();
      }
      KeyFactory factory = KeyFactory.getInstance(certified.getAlgorithm());
      PrivateKey key = factory.generatePrivate(new PKCS8EncodedKeySpec(der));
      if (isPair(key, certified)) {
        return key;
      }
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      // The providers throw unchecked exceptions for some malformed numbers.
      throw new GeneralSecurityException("the key is damaged, or not the certificate's", e);
    }
    throw new GeneralSecurityException("the key does not belong to the certificate");
  }

  private static boolean isPair(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              case String other -> other;
            });
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    return signature.verify(signed);
  }

  private static byte[] decode(Matcher block) throws GeneralSecurityException {
    try {
      return Base64.getMimeDecoder().decode(block.group(2));
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("has damaged Base64", e);
    }
  }
}
