package dev.starling.kube.accept.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.model.AdvertisedPool;
import dev.starling.kube.model.L2Advertisement;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.OwnPool;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.Violation.ObjectKey;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.model.bgp.BgpObject;
import dev.starling.kube.model.bgp.BgpObjects;
import dev.starling.kube.watch.cache.codec.BgpCodec;
import dev.starling.kube.watch.cache.codec.CacheContent;
import dev.starling.kube.watch.cache.codec.SnapshotCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the accepted configuration to and from the text that the speakers share in a Lease
 * object. A speaker that restarts during a refused edit has only this text to learn the version in
 * force. Speakers of other releases read it too, so {@code StoredFilesTest} keeps a sample of each
 * format.
 *
 * <p>The text has a line with the version, a cache file with the pools and L2Advertisements, a line
 * break, and a BGP cache file with a list for each other known kind.
 *
 * <p>Two more lists have the pools of the settings and the pools of kept IPs. Each entry has its
 * pool and that pool's advertisements as a text of the same form. A last list has an entry for each
 * IP that has yielded.
 *
 * <p>The text omits a BGPPeer's password, because any account that may read Leases would see it. A
 * starting speaker takes the password from the edited object.
 */
public final class AcceptedCodec {
  private static final String WORD = "starling-accepted ";
  private static final String HEADER = WORD + "1";
  private static final int LINES = 5;
  private static final String ADDRESSES = "addresses";
  private static final String DEFINITION = "definition";
  private static final String KEPT = "kept";
  private static final String YIELDED = "yielded";
  private static final String MAC = "mac";
  private static final String SERVICES = "services";
  private static final String IN_SETTINGS = "inSettings";

  /** Version 2 is the text of version 1 after gzip and Base64. */
  private static final String PACKED_HEADER = WORD + "2\n";

  private static final int UNPACKED_BYTES_MAX = 4 << 20;

  /** Stands for the password of a BGPPeer, which readers of Leases must not see. */
  private static final Boolean OMITTED = true;

  private AcceptedCodec() {}

  /** Whether a text has another version of the format, and so must not be replaced. */
  public static boolean hasOtherVersion(String text) {
    return text.startsWith(WORD)
        && !text.startsWith(HEADER + "\n")
        && !text.startsWith(PACKED_HEADER);
  }

  /** Compresses the text, because an object has room for 256 KiB of annotations. */
  public static String write(Accepted accepted) {
    Map<AdvertisedPool, SortedMap<String, List<String>>> byPool = new LinkedHashMap<>();
    accepted
        .kept()
        .forEach(
            (uid, kept) ->
                byPool
                    .computeIfAbsent(kept.pool(), _ -> new TreeMap<>())
                    .put(uid, kept.ips().stream().map(ServiceIp::text).toList()));
    List<BgpObject> entries = new ArrayList<>();
    byPool.forEach(
        (pool, services) ->
            entries.add(entry(pool, Map.of(SERVICES, services, IN_SETTINGS, pool.inSettings()))));
    List<BgpObject> yielded = new ArrayList<>();
    accepted
        .yielded()
        .forEach(
            (ip, mac) ->
                yielded.add(new BgpObject(ip.text(), "", "", new TreeMap<>(Map.of(MAC, mac)))));
    var lists = Map.of(KEPT, entries, YIELDED, yielded);
    byte[] bytes = plain(accepted.configuration(), lists).getBytes(UTF_8);
    var packed = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(packed)) {
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("an array does not fail", e);
    }
    return PACKED_HEADER + Base64.getEncoder().encodeToString(packed.toByteArray());
  }

  private static BgpObject entry(AdvertisedPool pool, Map<String, Object> more) {
    Configuration alone =
        Configuration.NONE
            .with(Configuration.POOL, List.of(pool.pool()), AddressPool::name)
            .with(Configuration.LAYER2, pool.layer2(), L2Advertisement::name)
            .with(BgpKind.ADVERTISEMENT.title(), pool.routes(), BgpObject::name);
    SortedMap<String, Object> spec = new TreeMap<>(more);
    spec.put(DEFINITION, plain(alone, Map.of()));
    return new BgpObject(pool.name(), "", "", spec);
  }

  private static String plain(Configuration configuration, Map<String, List<BgpObject>> more) {
    Configuration all = withoutPasswords(configuration);
    SortedMap<String, List<BgpObject>> lists = new TreeMap<>(more);
    // An empty list says that a kind is known.
    all.kinds().forEach(kind -> lists.put(kind, List.of()));
    for (BgpKind kind : BgpKind.values()) {
      lists.computeIfPresent(kind.title(), (_, _) -> all.all(kind));
    }
    lists.put(
        Configuration.OWN_POOL,
        all.ownPools().stream()
            .map(it -> entry(it, Map.of(ADDRESSES, it.pool().addresses())))
            .toList());
    var snapshot =
        new Snapshot(new TreeMap<>(), List.of(), new TreeMap<>(), new TreeMap<>(), all.metalLb());
    var out = new ByteArrayOutputStream();
    try {
      out.write((HEADER + "\n").getBytes(UTF_8));
      SnapshotCodec.write(snapshot, out, Integer.MAX_VALUE);
      out.write('\n');
      BgpCodec.write(new BgpObjects(lists, new TreeMap<>()), out, Integer.MAX_VALUE);
    } catch (IOException e) {
      throw new UncheckedIOException("an array does not fail", e);
    }
    return out.toString(UTF_8);
  }

  /**
   * Reads a text of either version.
   *
   * @throws IOException if the text is damaged, or has another version
   */
  public static Accepted read(String text) throws IOException {
    try {
      return readPlain(text.startsWith(PACKED_HEADER) ? unpacked(text) : text);
    } catch (IllegalArgumentException e) {
      throw new IOException("its content is damaged", e);
    }
  }

  private static String unpacked(String text) throws IOException {
    byte[] packed = Base64.getDecoder().decode(text.substring(PACKED_HEADER.length()));
    try (var in = new GZIPInputStream(new ByteArrayInputStream(packed))) {
      // A text that is cut here fails its checksum.
      return new String(in.readNBytes(UNPACKED_BYTES_MAX), UTF_8);
    }
  }

  private static Accepted readPlain(String text) throws IOException {
    List<String> lines = text.lines().limit(LINES + 1).toList();
    if (lines.size() != LINES
        || !lines.getFirst().equals(HEADER)
        || !(SnapshotCodec.decode(part(lines, 1), Integer.MAX_VALUE)
            instanceof CacheContent.Good(Snapshot snapshot))) {
      throw new IOException("its content is damaged, or has an unknown version");
    }
    var lists = BgpCodec.read(part(lines, 3), Integer.MAX_VALUE).known();
    Snapshot.MetalLb metalLb = snapshot.metalLb();
    Configuration all = Configuration.NONE;
    if (metalLb != null) {
      all = all.with(Configuration.POOL, metalLb.pools().values(), AddressPool::name);
      if (lists.containsKey(Configuration.LAYER2)) {
        all =
            all.with(
                Configuration.LAYER2, metalLb.advertisements().values(), L2Advertisement::name);
      }
    }
    for (BgpKind kind : BgpKind.values()) {
      List<BgpObject> objects = lists.get(kind.title());
      all = objects == null ? all : all.with(kind.title(), objects, BgpObject::name);
    }
    List<AdvertisedPool> own = new ArrayList<>();
    for (BgpObject entry : lists.getOrDefault(Configuration.OWN_POOL, List.of())) {
      own.add(pool(entry, /* inSettings= */ true));
    }
    Map<ServiceIp, String> yielded = new TreeMap<>();
    for (BgpObject entry : lists.getOrDefault(YIELDED, List.of())) {
      yielded.put(ServiceIp.of(entry.name()), String.valueOf(entry.spec().get(MAC)));
    }
    return new Accepted(
        all.with(Configuration.OWN_POOL, own, AdvertisedPool::name),
        kept(lists.getOrDefault(KEPT, List.of())),
        yielded);
  }

  private static Map<String, Accepted.Kept> kept(List<BgpObject> entries) throws IOException {
    Map<String, Accepted.Kept> kept = new TreeMap<>();
    for (BgpObject entry : entries) {
      AdvertisedPool pool = pool(entry, entry.spec().get(IN_SETTINGS) instanceof Boolean it && it);
      if (entry.spec().get(SERVICES) instanceof Map<?, ?> services) {
        services.forEach(
            (uid, ips) ->
                kept.put(
                    uid.toString(),
                    new Accepted.Kept(texts(ips).stream().map(ServiceIp::of).toList(), pool)));
      }
    }
    return kept;
  }

  private static SnapshotCodec.Source part(List<String> lines, int first) {
    byte[] bytes = (lines.get(first) + "\n" + lines.get(first + 1)).getBytes(UTF_8);
    return () -> new ByteArrayInputStream(bytes);
  }

  private static AdvertisedPool pool(BgpObject entry, boolean inSettings) throws IOException {
    if (!(entry.spec().get(DEFINITION) instanceof String text)) {
      // Release 0.3 stored only the addresses.
      var own =
          new OwnPool(
              entry.name(), texts(entry.spec().get(ADDRESSES)), List.of(), /* unique= */ false);
      return new AdvertisedPool(
          own.object(ModelRules.DEFAULTS.policyAnnotation()),
          inSettings,
          List.of(own.advertisement()),
          List.of());
    }
    Configuration alone = readPlain(text).configuration();
    return new AdvertisedPool(
        alone.pools().stream().findFirst().orElseThrow(() -> new IOException("a pool is missing")),
        inSettings,
        alone.all(Configuration.LAYER2, L2Advertisement.class),
        alone.all(BgpKind.ADVERTISEMENT));
  }

  private static List<String> texts(@Nullable Object value) {
    return value instanceof List<?> list ? list.stream().map(Object::toString).toList() : List.of();
  }

  static Configuration withoutPasswords(Configuration all) {
    return mapPasswords(all, (_, _) -> OMITTED);
  }

  /** Takes each omitted password from the same peer in {@code source}, if that has one. */
  static Configuration withPasswords(Configuration all, Configuration source) {
    return mapPasswords(
        all,
        (key, password) ->
            password.equals(OMITTED) && source.objects().get(key) instanceof BgpObject peer
                ? peer.spec().getOrDefault(BgpObject.PASSWORD, OMITTED)
                : password);
  }

  private static Configuration mapPasswords(
      Configuration all, BiFunction<ObjectKey, Object, Object> mapper) {
    SortedMap<ObjectKey, Object> objects = new TreeMap<>(all.objects());
    objects.replaceAll(
        (key, object) -> {
          if (object instanceof BgpObject peer && peer.spec().containsKey(BgpObject.PASSWORD)) {
            SortedMap<String, Object> spec = new TreeMap<>(peer.spec());
            spec.computeIfPresent(BgpObject.PASSWORD, (_, old) -> mapper.apply(key, old));
            return new BgpObject(peer.name(), peer.uid(), peer.created(), spec);
          }
          return object;
        });
    return new Configuration(all.kinds(), objects);
  }
}
