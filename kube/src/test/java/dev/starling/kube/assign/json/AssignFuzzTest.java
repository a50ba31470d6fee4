package dev.starling.kube.assign.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.code_intelligence.jazzer.junit.DictionaryEntries;
import com.code_intelligence.jazzer.junit.FuzzTest;

class AssignFuzzTest {
  @DictionaryEntries({
    "\\x22metadata\\x22:{",
    "\\x22spec\\x22:{",
    "\\x22status\\x22:{",
    "\\x22labels\\x22:{",
    "\\x22conditions\\x22:[{",
    "\\x22hostname\\x22:",
    "\\x22matchExpressions\\x22:[{",
    "\\x22serviceSelectors\\x22:[{",
    "\\x22priority\\x22:",
    "null",
    "starling-ip-",
    "--lb-class"
  })
  @FuzzTest
  void anyObjectIsReadOrRefused(byte[] bytes) {
    AssignCheck.check(new String(bytes, UTF_8));
  }
}
