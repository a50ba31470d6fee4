package dev.starling.speaker.apps.primary;

import dev.starling.core.absence.primary.edge.TermRecords;
import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.core.absence.primary.protocol.Term;
import dev.starling.election.ServiceIp;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What a host remembers of the promotions in one cluster: JSON in a {@link SlotFile}. */
final class TermFile {
  /** The start of the file's name. The cluster's name follows. */
  static final String PREFIX = "terms-";

  private static final int VERSION = 1;

  private final Path path;
  private final Path bootId;
  private final SlotFile slots;

  /**
   * What the file holds.
   *
   * @param peers the addresses to which a host without a speaker confirms a demotion
   */
  record Content(TermRecords records, List<ServiceIp> peers) {
    static final Content NONE = new Content(TermRecords.NONE, List.of());

    Map<ServiceIp, Memory> memories() {
      return records.memories();
    }
  }

  /**
   * The file's format. Release 0.5 ignores and drops {@code node}, {@code hosts}, {@code service}
   * and {@code pending}, so each has a meaning when it is absent.
   */
  record Stored(
      int version,
      String boot,
      String node,
      List<String> hosts,
      List<String> peers,
      List<Entry> terms) {}

  /**
   * The {@link Memory} of one IP, in names that a change of the core leaves alone.
   *
   * @param service a hash of the service's name, or 0
   * @param pending whether the host has a token, but {@code onClaim} has not succeeded or a
   *     demotion has begun
   */
  record Entry(
      String ip,
      long promised,
      String promisedTo,
      long served,
      String servedBy,
      long copy,
      boolean sole,
      long token,
      int service,
      boolean pending) {}

  TermFile(Path path, Path bootId) {
    this.path = path;
    this.bootId = bootId;
    slots = new SlotFile(path);
  }

  static TermFile of(Path folder, String cluster, Path bootId) {
    String name = PREFIX + URLEncoder.encode(cluster, StandardCharsets.UTF_8);
    return new TermFile(folder.resolve(name), bootId);
  }

  Path path() {
    return path;
  }

  /** Returns the content, which is empty if there is no file. Throws if the file is damaged. */
  Content read() throws IOException {
    byte[] json;
    try {
      json = slots.read();
    } catch (NoSuchFileException _) {
      return Content.NONE;
    }
    return decode(json, boot());
  }

  /** A boot has ended the application, so the tokens of another boot are read as 0. */
  static Content decode(byte[] json, String boot) throws IOException {
    Stored stored = Json.read(json, Stored.class);
    if (stored.version() != VERSION) {
      throw new IOException("it has the unknown version " + stored.version());
    }
    Map<ServiceIp, Memory> memories = new TreeMap<>();
    Map<ServiceIp, Integer> services = new TreeMap<>();
    for (Entry entry : stored.terms()) {
      long token = stored.boot().equals(boot) ? entry.token() : 0;
      memories.put(
          ip(entry.ip()),
          new Memory(
              term(entry.promised(), entry.promisedTo()),
              term(entry.served(), entry.servedBy()),
              entry.copy(),
              entry.sole(),
              token,
              token != 0 && !entry.pending()));
      if (entry.service() != 0) {
        services.put(ip(entry.ip()), entry.service());
      }
    }
    List<ServiceIp> peers = new ArrayList<>();
    for (String peer : stored.peers()) {
      peers.add(ip(peer));
    }
    return new Content(
        new TermRecords(stored.node(), memories, services, Set.copyOf(stored.hosts())), peers);
  }

  /** A term without a number names no host. */
  private static Term term(long number, String holder) {
    return number == 0 ? Term.NONE : new Term(number, holder);
  }

  private static ServiceIp ip(String text) throws IOException {
    ServiceIp ip = ServiceIp.parse(text);
    if (ip == null) {
      throw new IOException("it has an invalid IP");
    }
    return ip;
  }

  /** Returns when the content is on the disk. */
  void write(Content content) throws IOException {
    List<Entry> terms = new ArrayList<>();
    TermRecords records = content.records();
    new TreeMap<>(records.memories())
        .forEach((ip, it) -> terms.add(entry(ip, it, records.services().getOrDefault(ip, 0))));
    List<String> peers = content.peers().stream().map(ServiceIp::text).toList();
    List<String> hosts = records.hosts().stream().sorted().toList();
    slots.write(Json.bytes(new Stored(VERSION, boot(), records.node(), hosts, peers, terms)));
  }

  private static Entry entry(ServiceIp ip, Memory memory, int service) {
    return new Entry(
        ip.text(),
        memory.promised().number(),
        memory.promised().holder(),
        memory.served().number(),
        memory.served().holder(),
        memory.copy(),
        memory.sole(),
        memory.token(),
        service,
        memory.token() != 0 && !memory.serving());
  }

  private String boot() throws IOException {
    return Files.readString(bootId).strip();
  }
}
