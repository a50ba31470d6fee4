package dev.starling.speaker.apps.health;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;

/** What must hold for any reply of a server, and for any PEM file. */
final class HealthCheck {
  private HealthCheck() {}

  static void reply(byte[] bytes) {
    var in = new ByteArrayInputStream(bytes);
    try {
      int status = StatusLine.read(in);
      assertThat(status).isBetween(200, 599);
      assertThat(new String(bytes, ISO_8859_1)).startsWith("HTTP/1.").contains(" " + status);
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("reply");
    }
    assertThat(bytes.length - in.available()).isLessThanOrEqualTo(StatusLine.BYTES_MAX);
  }

  static void pem(byte[] bytes) {
    String text = new String(bytes, ISO_8859_1);
    try {
      PublicKey certified = Pem.certificates(text).getFirst().getPublicKey();
      assertThat(text).contains("-----BEGIN CERTIFICATE-----");
      assertThat(Pem.privateKey(text, certified).getAlgorithm())
          .isEqualTo(certified.getAlgorithm());
    } catch (GeneralSecurityException e) {
      assertThat(e.getMessage()).isNotBlank();
    }
  }
}
