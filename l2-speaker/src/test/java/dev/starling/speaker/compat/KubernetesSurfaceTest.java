package dev.starling.speaker.compat;

import dev.starling.kube.client.ApiReply;
import dev.starling.kube.client.ApiRequest;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.write.WriteExchange;
import dev.starling.kube.write.WriterPlace;
import dev.starling.kube.write.rules.AnnouncingProtocol;
import dev.starling.kube.write.rules.OwnerPod;
import dev.starling.kube.write.rules.ServiceEvent;
import dev.starling.kube.write.rules.StatusContent;
import dev.starling.kube.write.rules.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class KubernetesSurfaceTest {
  private static final ObjectName SERVICE = new ObjectName("shop", "web");

  @Test
  void writtenObjectsKeepTheirNamesLabelsAnnotationsAndFields() throws IOException {
    var status = new StatusContent(SERVICE, "n1", Examples.set("eth0"), new OwnerPod("pod", "u1"));
    var event =
        new ServiceEvent(SERVICE, "u2", "web.1", ServiceEvent.Reason.NODE_ASSIGNED, "text", 1, 0);
    List<String> lines = new ArrayList<>(requests("status", new Write.ApplyStatus(status)));
    lines.addAll(requests("bgp-status", new Write.ApplyBgpStatus(status)));
    lines.addAll(requests("event", new Write.PostEvent("key", event)));
    lines.addAll(requests("secret", new Write.RotateKey("7")));
    Baseline.assertKept("kubernetes-writes.txt", lines);
  }

  @Test
  void manifestsKeepTheirObjectsAndTheNamesInThem() throws IOException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.list(Baseline.repository().resolve("manifests"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = file.getFileName().toString();
        String text = Files.readString(file);
        if (name.endsWith(".yaml")) {
          for (Object object : new Load(LoadSettings.builder().build()).loadAllFromString(text)) {
            if (object instanceof Map<?, ?> fields
                && fields.get("metadata") instanceof Map<?, ?> of) {
              String id = name + " " + fields.get("kind") + " " + of.get("name");
              flatten(id + " ", fields, lines);
            }
          }
        }
      }
    }
    Baseline.assertKept("manifests.txt", lines);
  }

  @Test
  void chartValuesKustomizeFoldersAndAlertsKeepTheirNames() throws IOException {
    Path root = Baseline.repository();
    String values = Files.readString(root.resolve("charts/starling/values.yaml"));
    List<String> lines = new ArrayList<>();
    addKeys("value ", new Load(LoadSettings.builder().build()).loadFromString(values), lines);
    try (Stream<Path> files = Files.walk(root.resolve("kustomize"))) {
      files
          .filter(file -> file.endsWith("kustomization.yaml"))
          .forEach(file -> lines.add(root.relativize(file).toString()));
    }
    Pattern.compile("alert: (\\w+)")
        .matcher(Files.readString(root.resolve("charts/starling/files/prometheusrule.yaml")))
        .results()
        .forEach(alert -> lines.add("alert " + alert.group(1)));
    Baseline.assertKept("installation.txt", lines);
  }

  private static void addKeys(String path, @Nullable Object value, List<String> lines) {
    if (value instanceof Map<?, ?> map) {
      map.forEach(
          (key, item) -> {
            lines.add(path + "." + key);
            addKeys(path + "." + key, item, lines);
          });
    }
  }

  /** List elements are told apart by name, so that their order is free. */
  private static void flatten(String path, @Nullable Object value, List<String> lines) {
    switch (value) {
      case Map<?, ?> map -> map.forEach((key, item) -> flatten(path + "." + key, item, lines));
      case List<?> list -> {
        for (Object item : list) {
          Object name = item instanceof Map<?, ?> map ? map.get("name") : null;
          flatten(path + "[" + Objects.toString(name, "") + "]", item, lines);
        }
      }
      case null, default -> lines.add(path + " = " + String.valueOf(value).replace('\n', ' '));
    }
  }

  private static List<String> requests(String name, Write write) throws IOException {
    List<ApiRequest> sent = new ArrayList<>();
    var exchange =
        new WriteExchange(
            "n1",
            new WriterPlace("starling-system", "memberlist", "secretkey"),
            write instanceof Write.ApplyBgpStatus
                ? AnnouncingProtocol.BGP
                : AnnouncingProtocol.LAYER2,
            request -> {
              sent.add(request);
              return new ApiReply(
                  200, "", "{\"metadata\":{\"uid\":\"u\",\"resourceVersion\":\"1\"}}");
            },
            () -> Instant.EPOCH,
            () -> "key");
    exchange.perform(write, 0);
    List<String> lines = new ArrayList<>();
    for (ApiRequest request : sent) {
      lines.add(name + " " + request.method() + " " + request.path());
      Lines.jsonValues(request.body()).forEach(line -> lines.add(name + " " + line));
    }
    return lines;
  }
}
