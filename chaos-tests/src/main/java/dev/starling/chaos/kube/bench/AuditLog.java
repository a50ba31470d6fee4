package dev.starling.chaos.kube.bench;

import dev.starling.chaos.kube.ControlPlaneSetup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The product's requests, as the API server records them on arrival. */
final class AuditLog {
  private static final String POLICY =
      """
      apiVersion: audit.k8s.io/v1
      kind: Policy
      omitStages: [ResponseStarted, ResponseComplete, Panic]
      rules:
        - level: Metadata
          userGroups:
            - system:serviceaccounts:starling-system
            - system:serviceaccounts:metallb-system
      """;
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private final Path folder;
  private final Path log;
  private long position;

  AuditLog(Path folder) {
    this.folder = folder;
    log = folder.resolve("audit.log");
  }

  /** Returns {@code setup} with the flags that make the API server write this log. */
  ControlPlaneSetup enable(ControlPlaneSetup setup) throws IOException {
    Path policy = Files.writeString(folder.resolve("audit.yaml"), POLICY);
    return setup
        .withFlag("kube-apiserver", "--audit-policy-file=" + policy)
        .withFlag("kube-apiserver", "--audit-log-path=" + log);
  }

  /** Counts the requests since the last call by verb and target, such as "watch services". */
  SortedMap<String, Integer> take() throws IOException {
    SortedMap<String, Integer> counts = new TreeMap<>();
    String text;
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(position);
      // One character for each byte, so that lengths are positions.
      text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    }
    String whole = text.substring(0, text.lastIndexOf('\n') + 1);
    position += whole.length();
    for (String line : whole.lines().toList()) {
      JsonNode event = MAPPER.readTree(line);
      String path = event.path("requestURI").asString().replaceFirst("\\?.*", "");
      String target = event.at("/objectRef/resource").asString(path);
      counts.merge(event.path("verb").asString() + " " + target, 1, Integer::sum);
    }
    return counts;
  }
}
