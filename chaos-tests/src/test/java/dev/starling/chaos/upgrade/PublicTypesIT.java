package dev.starling.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("upgrade")
@Tag("parallel")
class PublicTypesIT {
  @ParameterizedTest
  @EnumSource
  void theBaselinesPublicTypesStayBinaryAndSourceCompatible(Baseline baseline) throws Exception {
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
