package dev.starling.speaker.apps.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;

class ProbeMessageFuzzTest {
  @FuzzTest
  void aMessageReadsBack(byte[] in) {
    ProbeMessage read = ProbeMessage.parse(in);
    if (read != null) {
      assertThat(ProbeMessage.parse(read.encode())).isEqualTo(read);
    }
  }
}
