package dev.starling.kube.watch.readers;

import dev.starling.ipam.syntax.Limits;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.model.SpeakerPod;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Reads the node, the host IPs and the phase of the speakers' Pods. */
public final class PodReader implements ObjectReader<SpeakerPod> {
  public PodReader() {}

  @Override
  public @Nullable ApiObject<SpeakerPod> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, draft::spec, draft::status);
    return draft.metadata.with(
        new SpeakerPod(
            draft.metadata.name().name(), draft.node, draft.hostIp, draft.hostIps, draft.phase));
  }

  private static final class Draft {
    private final Metadata metadata = Metadata.bare();
    private @Nullable String node;
    private @Nullable String hostIp;
    private List<String> hostIps = List.of();
    private String phase = "";

    private void spec(String name, JsonParser json) throws IOException {
      if (name.equals("nodeName")) {
        node = JsonStream.text(json);
      }
    }

    private void status(String name, JsonParser json) throws IOException {
      switch (name) {
        case "hostIP" -> hostIp = JsonStream.text(json);
        case "hostIPs" ->
            hostIps =
                JsonStream.textsOf(json, "ip").stream().limit(Limits.ADDRESSES_OF_NODE).toList();
        case "phase" -> phase = JsonStream.textOrEmpty(json);
        default -> {}
      }
    }
  }
}
