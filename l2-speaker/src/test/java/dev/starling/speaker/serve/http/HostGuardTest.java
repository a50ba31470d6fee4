package dev.starling.speaker.serve.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostGuardTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final HostGuard GUARD = new HostGuard("N1", List.of("lb.example.org"), false);

  private static Headers browser(String host) {
    return Headers.of("Host", host, "Accept-Language", "en");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1:7473",
        "192.0.2.1",
        "[::1]:7473",
        "[::FFFF:127.0.0.1]",
        "localhost",
        "LOCALHOST.:8080",
        "a.localhost:1",
        "n1:7473",
        "LB.example.org.:80"
      })
  void aBrowserMayUseNamesThatNoStrangerControls(String host) {
    assertThat(GUARD.allows(LOOPBACK, browser(host))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "other.example",
        "127.0.0.1.other.example:7473",
        "localhost.other.example",
        "notlocalhost",
        "n1.other.example",
        "a.lb.example.org",
        "cafe.de",
        ""
      })
  void aBrowserMayUseNoOtherName(String host) {
    assertThat(GUARD.allows(LOOPBACK, browser(host))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "Prometheus/3.1.0, true",
    "kube-probe/1.33, true",
    "curl/8.5.0, true",
    "Mozilla/5.0 (compatible; a monitor), true",
    "Mozilla/5.0 AppleWebKit/537.36 Chrome/140, false",
    "Mozilla/5.0 Gecko/20100101 Firefox/140.0, false"
  })
  void otherClientsMayUseAnyName(String agent, boolean allowed) {
    Headers request = Headers.of("Host", "other.example", "User-Agent", agent);
    assertThat(GUARD.allows(LOOPBACK, request)).isEqualTo(allowed);
  }

  @Test
  void aBrowserBehindAnHttpsProxyMayUseAnyName() {
    Headers request =
        Headers.of("Host", "other.example", "Accept-Language", "en", "Sec-Fetch-Mode", "cors");
    assertThat(GUARD.allows(LOOPBACK, request)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, true", "::1, true", "192.0.2.1, true", "192.0.2.2, false"})
  void withMetricsOnlyTheStatusStaysOnTheHost(String address, boolean shown) {
    InetAddress open = InetAddress.ofLiteral("192.0.2.1");
    InetAddress client = InetAddress.ofLiteral(address);

    assertThat(new HostGuard("n1", List.of(), true).showsStatusTo(client, open)).isEqualTo(shown);
    assertThat(GUARD.showsStatusTo(client, open)).isTrue();
  }

  @Test
  void anOpenPortIsGuardedOnceItsNamesAreSet() {
    InetAddress open = InetAddress.ofLiteral("192.0.2.1");
    assertThat(HostGuard.DEFAULT.allows(open, browser("other.example"))).isTrue();
    assertThat(GUARD.allows(open, browser("other.example"))).isFalse();
  }
}
