package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.HostNetwork.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunningGraceTest {
  @ParameterizedTest
  @CsvSource({
    "2001:db8::1, true, 10, 22",
    "2001:db8::1, true, 40, 0",
    "2001:db8::1, false, 10, 0",
    "2001:db8::2, true, 10, 0"
  })
  void cleanupWaitsOnlyForAManagedAddressWhoseGraceRuns(
      String ip, boolean managed, int now, int seconds, @TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("restart-damaged"), "{");
    Files.writeString(
        folder.resolve("restart-lab"),
        "{\"version\": 1, \"endNanos\": 30000000000, \"owned\": [\"2001:db8::1\"]}");
    var addresses = List.of(new Address(InetAddress.ofLiteral(ip), 128, 1, true, managed, 25));

    assertThat(RunningGrace.remaining(folder, addresses, Duration.ofSeconds(now).toNanos()))
        .hasSeconds(seconds);
    assertThat(RunningGrace.remaining(folder.resolve("missing"), addresses, 0)).isZero();
  }
}
