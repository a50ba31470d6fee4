package dev.starling.histories.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.code_intelligence.jazzer.junit.FuzzTest;

class ScriptFuzzTest {
  @FuzzTest
  void readsOrRefusesAnyText(byte[] bytes) {
    ScriptCheck.check(new String(bytes, UTF_8));
  }
}
