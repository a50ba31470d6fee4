package dev.starling.speaker.apps.health;

import com.code_intelligence.jazzer.junit.FuzzTest;

class HealthFuzzTest {
  @FuzzTest
  void anyBytesAreAReplyOrPemOrRefused(byte[] bytes) {
    HealthCheck.reply(bytes);
    HealthCheck.pem(bytes);
    HealthCheck.dns(bytes);
  }
}
