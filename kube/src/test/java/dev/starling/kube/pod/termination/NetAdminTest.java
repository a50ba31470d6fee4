package dev.starling.kube.pod.termination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.JsonTree;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

class NetAdminTest {
  private static final String CAPABLE = "{'capabilities':{'add':['NET_RAW','NET_ADMIN']}}";
  private static final String PLAIN = "{'capabilities':{'add':['NET_RAW']}}";

  @Test
  void itEndsWithTheDaemonSet() throws IOException {
    JsonTree deleted = read("{'metadata':{'deletionTimestamp':'2026-01-01T00:00:00Z'}}");
    assertThat(NetAdmin.endsWith(null, deleted)).isTrue();
    assertThat(NetAdmin.endsWith(null, JsonTree.NONE)).isTrue();
  }

  @Test
  void anUnknownDaemonSetMayStartAnotherSpeaker() throws IOException {
    assertThat(NetAdmin.endsWith(read(pod("speaker", CAPABLE)), null)).isFalse();
  }

  @Test
  void aRolloutEndsItOnlyIfTheSpeakersContainerLosesIt() throws IOException {
    assertThat(rollOut(pod("speaker", PLAIN))).isTrue();
    assertThat(rollOut(pod("speaker", CAPABLE))).isFalse();
    assertThat(rollOut(pod("speaker", "{'privileged':true}"))).isFalse();
    assertThat(rollOut(pod("frr", PLAIN))).isFalse();
  }

  private static boolean rollOut(String template) throws IOException {
    return NetAdmin.endsWith(
        read(pod("speaker", CAPABLE)), read("{'spec':{'template':" + template + "}}"));
  }

  private static String pod(String container, String context) {
    return "{'spec':{'containers':[{'name':'%s','securityContext':%s}]}}"
        .formatted(container, context);
  }

  private static JsonTree read(String text) throws IOException {
    try (JsonParser json =
        JsonStream.factory().createParser(ObjectReadContext.empty(), text.replace('\'', '"'))) {
      json.nextToken();
      return JsonTree.readStrings(json);
    }
  }
}
