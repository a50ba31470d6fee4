package dev.starling.arpndp.link;

import com.code_intelligence.jazzer.junit.FuzzTest;

class NetlinkReplyFuzzTest {
  @FuzzTest
  void readsOrRefusesAnyDatagram(byte[] bytes) {
    NetlinkReplyCheck.check(bytes);
  }
}
