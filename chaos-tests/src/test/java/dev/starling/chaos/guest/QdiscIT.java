package dev.starling.chaos.guest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.nodes.SpeakerSettings;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The queueing discipline fq, which the host's kernel may lack. */
@Tag("long")
@Tag("connections")
@Tag("alone")
class QdiscIT extends GuestCase {
  private static final String FQ = "connections_qdisc_fq";
  private static final String DROPS = "connections_output_filtered";

  @Override
  boolean hasStockKernel() {
    return true;
  }

  @Override
  String detection() {
    return "{timeout: 10s, interval: 1s}";
  }

  @Override
  SpeakerSettings settings(String address) {
    return super.settings(address).with("connections", "{drain: 5m}");
  }

  @Test
  void fqBelowABondIsNamedAndItsRemedyRepairsThePaths() {
    rack.bond("active-backup");
    guest.sh("tc qdisc add dev port0 root fq; tc qdisc add dev port1 root fq");
    // SO_TIMESTAMP, as a time server sets it.
    guest.sh("perl -e 'socket(S, 2, 2, 0); setsockopt(S, 1, 29, 1); sleep' &");
    serveOn("bond0");
    awaitStatus(DROPS);
    assertThat(status()).contains(FQ);

    Pattern.compile("tc qdisc [^']+")
        .matcher(status())
        .results()
        .forEach(it -> guest.sh(it.group()));

    await(
        "all paths pass",
        () -> {
          String status = status();
          return status.contains("\"passed\"")
              && Stream.of(FQ, DROPS, "\"failed\"").noneMatch(status::contains);
        });
  }
}
