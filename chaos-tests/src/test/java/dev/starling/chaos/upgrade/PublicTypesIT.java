package dev.starling.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("upgrade")
@Tag("light")
class PublicTypesIT {
  @Test
  void theNewestBaselinesPublicTypesStayBinaryAndSourceCompatible() throws Exception {
    assertCompatibleWith(Baseline.NEWEST);
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("olderBaselines")
  void soDoThoseOfTheOlderBaselines(Baseline baseline) throws Exception {
    assertCompatibleWith(baseline);
  }

  static Stream<Baseline> olderBaselines() {
    return Stream.of(Baseline.values()).filter(each -> each != Baseline.NEWEST);
  }

  private static void assertCompatibleWith(Baseline baseline) throws Exception {
    ApiComparison api = ApiComparison.of(baseline.build().jars(), Build.current().jars());

    assertThat(api.promised())
        .as("compared types, one of each of the baseline's modules")
        .contains(
            "dev.starling.election.ServiceIp",
            "dev.starling.arpndp.wire.MacAddress",
            "dev.starling.membership.Membership",
            "dev.starling.speaker.core.Event$Configured");
    assertThat(api.breaks()).as("incompatible changes since the baseline").isEmpty();
  }
}
