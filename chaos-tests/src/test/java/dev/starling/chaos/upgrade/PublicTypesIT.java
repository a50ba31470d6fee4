package dev.starling.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("upgrade")
@Tag("parallel")
class PublicTypesIT {
  @Test
  void theBaselinesPublicTypesStayBinaryAndSourceCompatible() throws Exception {
    ApiComparison api = ApiComparison.of(Build.baseline().jars(), Build.current().jars());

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
