package dev.starling.netfilter.wake;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.util.List;

class KernelMessagesFuzzTest {
  @FuzzTest
  void readsOrRefusesAnyDatagram(byte[] in) {
    for (KernelMessages.Reader reader :
        List.<KernelMessages.Reader>of(
            body -> assertThat(KernelMessages.route(body)).isNotNull(),
            body -> assertThat(KernelMessages.neighbour(body)).isNotNull(),
            body -> assertThat(KernelMessages.socket(body).id()).hasSize(48))) {
      try {
        KernelMessages.read(in, in.length, reader);
      } catch (IOException e) {
        assertThat(e).hasMessage("malformed netlink reply");
      }
    }
  }
}
