package dev.starling.frr.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModelTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "a b", "a\nrouter bgp 1", "a\0b", "a\tb", "pässword"})
  void aPasswordCannotEndItsCommand(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Password(text))
        .withMessageContaining("password");
  }

  @Test
  void aPasswordIsNotPrinted() {
    assertThat(new Password("s3cret").toString()).doesNotContain("s3cret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "eth0 shutdown", "eth0\n", "10.0.0.1", "fe80::1", "sixteen-letters0"})
  void anInterfaceNameIsOneWordAndNoAddress(String name) {
    assertThatIllegalArgumentException().isThrownBy(() -> new PeerAddress.Link(name));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0:0", "65535:65281", "large:4294967295:0:1"})
  void aCommunityIsWrittenAsItWasRead(String text) {
    assertThat(Community.parse(text)).hasToString(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1",
        "65536:1",
        "1:2:3",
        "large:1:2",
        "large:4294967296:1:1",
        "1:2 additive",
        "1:2\n",
        "-1:2"
      })
  void anythingElseIsNoCommunity(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Community.parse(text))
        .withMessageContaining("community");
  }

  @Test
  void oneTimerImpliesTheOther() {
    assertThat(Timers.DEFAULT.with(30, null, null)).isEqualTo(new Timers(30, 10, 1));
    assertThat(Timers.DEFAULT.with(null, 1, 5)).isEqualTo(new Timers(3, 1, 5));
    assertThat(Timers.DEFAULT.with(0, null, null)).isEqualTo(new Timers(0, 0, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> Timers.DEFAULT.with(2, null, null));
    assertThatIllegalArgumentException().isThrownBy(() -> Timers.DEFAULT.with(3, 4, null));
  }
}
