package dev.starling.core.connections.balance;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.HolderReport.Flag;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

class OfferFieldFuzzTest {
  private static final HolderReport REPORT =
      new HolderReport(
          Set.of(Flag.FORWARDS, Flag.RESETS, Flag.READY),
          List.of(),
          Set.of(5),
          Set.of(-7, 1, 9),
          List.of(),
          Map.of());

  @FuzzTest
  void anAcceptedFieldOffersOnlyServedKeys(byte[] bytes) {
    OfferField read =
        OfferField.decode(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());

    if (read != null) {
      Set<Integer> keys = read.keys(REPORT);
      assertThat(keys).isSubsetOf(REPORT.serving());
      assertThat(OfferField.decode(read.encode())).isEqualTo(read);
      assertThat(OfferField.of(read.routes(), keys, REPORT).keys(REPORT)).isEqualTo(keys);
    }
  }
}
