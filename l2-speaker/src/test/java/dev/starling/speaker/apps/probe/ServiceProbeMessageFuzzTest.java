package dev.starling.speaker.apps.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;

class ServiceProbeMessageFuzzTest {
  @FuzzTest
  void aMessageReadsBack(byte[] in) {
    ServiceProbeMessage read = ServiceProbeMessage.parse(in);
    if (read != null) {
      assertThat(ServiceProbeMessage.parse(read.encode())).isEqualTo(read);
    }
  }
}
