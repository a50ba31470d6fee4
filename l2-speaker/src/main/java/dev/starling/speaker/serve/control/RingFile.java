package dev.starling.speaker.serve.control;

import dev.starling.core.connections.requests.RingMemory;
import dev.starling.election.ServiceIp;
import dev.starling.settings.files.AtomicFile;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Carries a {@link RingMemory} to the next speaker, also after a crash. */
final class RingFile {
  private static final int VERSION = 1;
  private static final int BYTES_MAX = 4 << 20;

  private final Path path;
  private final Path bootId;
  private final String node;

  /** The file's format. */
  record Stored(
      int version, String boot, List<StoredHolder> holders, Map<String, Long> drainsSinceNanos) {}

  record StoredHolder(String node, String report, @Nullable Long leftNanos) {}

  RingFile(Path folder, String cluster, String node, Path bootId) {
    path = folder.resolve("ring-" + URLEncoder.encode(cluster, StandardCharsets.UTF_8));
    this.node = node;
    this.bootId = bootId;
  }

  Path path() {
    return path;
  }

  /** Replaces the file in one step, or deletes it if there is nothing to remember. */
  void save(RingMemory memory) throws IOException {
    if (memory.equals(RingMemory.NONE)) {
      Files.deleteIfExists(path);
      return;
    }
    Map<String, Long> drains = new TreeMap<>();
    memory.drainsSinceNanos().forEach((ip, since) -> drains.put(ip.text(), since));
    var stored =
        new Stored(
            VERSION, boot(), memory.holders().stream().map(RingFile::stored).toList(), drains);
    Files.createDirectories(path.toAbsolutePath().getParent());
    AtomicFile.replace(path, out -> out.write(Json.bytes(stored)));
  }

  private static StoredHolder stored(RingMemory.Holder holder) {
    byte[] bytes = new byte[holder.report().size()];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = holder.report().get(i);
    }
    return new StoredHolder(
        holder.node(), Base64.getEncoder().encodeToString(bytes), holder.leftNanos());
  }

  /** Returns {@link RingMemory#NONE} without a file, and for one of another format. */
  RingMemory load() throws IOException {
    if (!Files.exists(path)) {
      return RingMemory.NONE;
    }
    try (InputStream in = Files.newInputStream(path)) {
      Stored stored = Json.read(in.readNBytes(BYTES_MAX), Stored.class);
      if (stored.version() != VERSION) {
        return RingMemory.NONE;
      }
      Map<ServiceIp, Long> drains = new HashMap<>();
      stored.drainsSinceNanos().forEach((ip, since) -> drains.put(ServiceIp.of(ip), since));
      var memory = new RingMemory(stored.holders().stream().map(RingFile::holder).toList(), drains);
      return stored.boot().equals(boot()) ? memory : memory.afterReboot(node);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static RingMemory.Holder holder(StoredHolder stored) {
    byte[] bytes = Base64.getDecoder().decode(stored.report());
    return new RingMemory.Holder(
        stored.node(),
        IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList(),
        stored.leftNanos());
  }

  private String boot() throws IOException {
    return Files.readString(bootId).strip();
  }
}
