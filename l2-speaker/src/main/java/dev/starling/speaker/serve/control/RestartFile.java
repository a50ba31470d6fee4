package dev.starling.speaker.serve.control;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.restart.RestartState;
import dev.starling.speaker.status.json.JsonObject;
import dev.starling.speaker.status.json.JsonTree;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Carries a {@link RestartState} to the next speaker. It is valid once, and only in the same boot.
 */
final class RestartFile {
  private static final int VERSION = 1;
  private static final int BYTES_MAX = 4 << 20;

  private final Path path;
  private final Path bootId;

  RestartFile(Path folder, String cluster, Path bootId) {
    path = folder.resolve("restart-" + URLEncoder.encode(cluster, StandardCharsets.UTF_8));
    this.bootId = bootId;
  }

  Path path() {
    return path;
  }

  void save(RestartState state) throws IOException {
    JsonObject json =
        new JsonObject()
            .with("version", VERSION)
            .with("boot", Files.readString(bootId).strip())
            .with("endNanos", state.endNanos())
            .with("owned", texts(state.owned()))
            .with("hashKeys", texts(state.hashKeys()))
            .with("peers", state.peers().stream().map(RestartFile::json).toList());
    Files.createDirectories(path.toAbsolutePath().getParent());
    Files.write(path, json.bytes());
  }

  private static JsonObject json(RestartState.Peer peer) {
    JsonObject routes = new JsonObject();
    peer.routes().forEach((ip, weight) -> routes.with(ip.text(), weight));
    return new JsonObject()
        .with("node", peer.node())
        .with("endNanos", peer.endNanos())
        .with("macs", texts(peer.macs()))
        .with("addresses", texts(peer.addresses()))
        .with("owned", texts(peer.owned()))
        .with("routes", routes);
  }

  private static List<String> texts(Collection<?> items) {
    return items.stream().map(Object::toString).toList();
  }

  private static JsonObject texts(Map<?, ServiceIp> items) {
    JsonObject json = new JsonObject();
    items.forEach((key, ip) -> json.with(key.toString(), ip.text()));
    return json;
  }

  /**
   * Reads and deletes the file. Returns null without one, and for that of another boot or format.
   */
  @Nullable RestartState take() throws IOException {
    if (!Files.exists(path)) {
      return null;
    }
    try (InputStream in = Files.newInputStream(path)) {
      Files.delete(path);
      JsonTree json = JsonTree.read(in.readNBytes(BYTES_MAX));
      boolean valid =
          json.whole("version") == VERSION
              && json.text("boot").equals(Files.readString(bootId).strip());
      return valid ? state(json) : null;
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static RestartState state(JsonTree json) {
    Map<ServiceIp, ServiceIp> keys = new HashMap<>();
    ips(json.object("hashKeys")).forEach((ip, key) -> keys.put(ServiceIp.of(ip), key));
    return new RestartState(
        json.whole("endNanos"),
        ips(json.texts("owned")),
        keys,
        json.objects("peers").stream().map(RestartFile::peer).toList());
  }

  private static RestartState.Peer peer(JsonTree json) {
    Set<MacAddress> macs =
        json.texts("macs").stream()
            .flatMap(text -> MacAddress.parse(text).stream())
            .collect(Collectors.toSet());
    JsonTree weights = json.object("routes");
    Map<ServiceIp, Integer> routes = new HashMap<>();
    weights.names().forEach(ip -> routes.put(ServiceIp.of(ip), (int) weights.whole(ip)));
    return new RestartState.Peer(
        json.text("node"),
        json.whole("endNanos"),
        macs,
        ips(json.object("addresses")),
        ips(json.texts("owned")),
        routes);
  }

  private static List<ServiceIp> ips(List<String> texts) {
    return texts.stream().map(ServiceIp::of).toList();
  }

  private static SortedMap<String, ServiceIp> ips(JsonTree json) {
    SortedMap<String, ServiceIp> ips = new TreeMap<>();
    json.names().forEach(name -> ips.put(name, ServiceIp.of(json.text(name))));
    return ips;
  }
}
