package dev.starling.speaker.apps.health;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.CheckResult;
import dev.starling.membership.tls.Pem;
import dev.starling.settings.config.health.CheckProbe;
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
      int status = HttpStatusLine.read(in);
      assertThat(status).isBetween(200, 599);
      assertThat(new String(bytes, ISO_8859_1)).startsWith("HTTP/1.").contains(" " + status);
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("reply");
    }
    assertThat(bytes.length - in.available()).isLessThanOrEqualTo(HttpStatusLine.BYTES_MAX);
  }

  static void dns(byte[] bytes) {
    var dns = new CheckProbe.Dns(new CheckProbe.Endpoint("127.0.0.1", 53), "example.com", "A");
    CheckResult result = new DnsQuery(dns, 0x1234).judge(bytes);
    boolean isReply = bytes.length > 2 && bytes[0] == 0x12 && bytes[1] == 0x34 && bytes[2] < 0;
    assertThat(result != null).isEqualTo(isReply);
    if (CheckResult.PASSED.equals(result)) {
      assertThat(bytes[3] & 0xf).as("the error code").isZero();
      boolean truncated = (bytes[2] & 2) != 0;
      assertThat(truncated || bytes[6] != 0 || bytes[7] != 0).as("an answer").isTrue();
    } else if (result != null) {
      assertThat(result.error().reveal()).matches("[ -~]{1,100}");
    }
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
