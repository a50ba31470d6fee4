package dev.starling.speaker.config.bgp;

import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.core.bgp.plan.ClusterSettings;
import java.util.Map;
import java.util.TreeMap;

/** Reads {@code announce} and {@code bgp} of the elements of {@code kubernetes.pools}. */
public final class PoolRoutesReader {
  private final Faults faults;
  private final boolean bgpEnabled;
  private final Map<String, ClusterSettings.Pool> pools = new TreeMap<>();

  public PoolRoutesReader(Faults faults, boolean bgpEnabled) {
    this.faults = faults;
    this.bgpEnabled = bgpEnabled;
  }

  /** Reads one pool. {@code interfaces} is the setting that only layer 2 uses. */
  public void read(String name, Section pool, Setting interfaces) {
    Announce announce = new AnnounceReader(faults, ClusterTable.POOLS, null).read(pool);
    if (announce == null || !announce.isRouted()) {
      return;
    }
    Fields fields = new Fields(pool, faults);
    if (!bgpEnabled) {
      fields.fault(
          ClusterTable.POOLS.announce(),
          "needs BGP, which is off",
          "add the section bgp, which may be empty: bgp: {}");
    }
    if (!announce.l2()) {
      fields.refuseWithout("l2 in announce", interfaces);
    }
    // AnnounceReader has reported the faults of this section's keys.
    String path = pool.pathOf(ClusterTable.POOLS.announce()).replaceFirst("announce$", "bgp.");
    var options =
        new Section(
            Section.orEmpty(pool.section("bgp")),
            ClusterTable.POOL_PREFIX + "bgp.",
            path,
            new Faults());
    pools.put(
        name,
        new ClusterSettings.Pool(
            announce.l2(),
            announce.advertisement(),
            announce.ownerOnly(),
            new LabelReader(faults)
                .selector(new Fields(options, faults), ClusterTable.POOL_SELECTOR)));
  }

  /** Returns the pools that routers reach, by name. */
  public Map<String, ClusterSettings.Pool> pools() {
    return Map.copyOf(pools);
  }
}
