package dev.starling.speaker.kube.accept.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.speaker.kube.inputs.BgpCodec;
import dev.starling.speaker.kube.inputs.CacheContent;
import dev.starling.speaker.kube.inputs.SnapshotCodec;
import dev.starling.speaker.kube.model.AddressPool;
import dev.starling.speaker.kube.model.Advertisement;
import dev.starling.speaker.kube.model.Snapshot;
import dev.starling.speaker.kube.model.Violation.ObjectKey;
import dev.starling.speaker.kube.model.bgp.BgpKind;
import dev.starling.speaker.kube.model.bgp.BgpObject;
import dev.starling.speaker.kube.model.bgp.BgpObjects;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The stored form of a configuration: a line with the version, a cache file with the pools and
 * L2Advertisements, a line break, and a BGP cache file with a list for each other known kind.
 *
 * <p>The Lease omits a BGPPeer's password, which a starting speaker takes from the edited object.
 */
public final class AcceptedCodec {
  private static final String WORD = "starling-accepted ";
  private static final String HEADER = WORD + "1";
  private static final int LINES = 5;
  private static final String ADDRESSES = "addresses";

  /** Stands for the password of a BGPPeer, which readers of Leases must not see. */
  private static final Boolean OMITTED = true;

  private AcceptedCodec() {}

  /** Whether a text has another version of the format, and so must not be replaced. */
  public static boolean hasOtherVersion(String text) {
    return text.startsWith(WORD) && !text.startsWith(HEADER + "\n");
  }

  public static String write(Configuration configuration) {
    Configuration all = withoutPasswords(configuration);
    SortedMap<String, List<BgpObject>> lists = new TreeMap<>();
    // An empty list says that a kind is known.
    all.kinds().forEach(kind -> lists.put(kind, List.of()));
    for (BgpKind kind : BgpKind.values()) {
      lists.computeIfPresent(kind.title(), (_, _) -> all.all(kind));
    }
    lists.put(
        Configuration.OWN_POOL,
        all.all(Configuration.OWN_POOL, AddressPool.class).stream()
            .map(
                it ->
                    new BgpObject(
                        it.name(), "", "", new TreeMap<>(Map.of(ADDRESSES, it.addresses()))))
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
   * Reads what {@link #write} has written.
   *
   * @throws IOException if the text is damaged, or has another version
   */
  public static Configuration read(String text) throws IOException {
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
            all.with(Configuration.LAYER2, metalLb.advertisements().values(), Advertisement::name);
      }
    }
    for (BgpKind kind : BgpKind.values()) {
      List<BgpObject> objects = lists.get(kind.title());
      all = objects == null ? all : all.with(kind.title(), objects, BgpObject::name);
    }
    List<BgpObject> own = lists.getOrDefault(Configuration.OWN_POOL, List.of());
    return all.with(
        Configuration.OWN_POOL, own.stream().map(AcceptedCodec::pool).toList(), AddressPool::name);
  }

  private static SnapshotCodec.Source part(List<String> lines, int first) {
    byte[] bytes = (lines.get(first) + "\n" + lines.get(first + 1)).getBytes(UTF_8);
    return () -> new ByteArrayInputStream(bytes);
  }

  private static AddressPool pool(BgpObject stored) {
    SortedMap<String, String> none = Collections.emptySortedMap();
    List<?> addresses = stored.spec().get(ADDRESSES) instanceof List<?> list ? list : List.of();
    return new AddressPool(
        stored.name(), none, none, addresses.stream().map(Object::toString).toList());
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
