package dev.starling.arpndp.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkInfoTest {
  private static final LinkInfo INFO =
      new LinkInfo("eth0", true, 2, true, true, 0, new MacAddress(1), false, "", 1500, List.of());

  @Test
  void infoTellsWhatIsUsable() {
    assertThat(INFO.usable()).isTrue();
    assertThat(INFO.sameDevice(INFO)).isTrue();
    assertThat(LinkInfo.absent("eth0").usable()).isFalse();
    assertThat(LinkInfo.absent("eth0").sameDevice(LinkInfo.absent("eth0"))).isFalse();
    LinkInfo noMac = new LinkInfo("lo", true, 1, true, true, 0, null, false, "", 65536, List.of());
    assertThat(noMac.canBeOpened()).isFalse();
  }
}
