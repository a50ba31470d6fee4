package dev.starling.frr.vty;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.code_intelligence.jazzer.junit.FuzzTest;

class VtyRepliesFuzzTest {
  @FuzzTest
  void readsOrRefusesAnyReply(byte[] bytes) {
    RepliesCheck.check(new String(bytes, UTF_8));
  }
}
