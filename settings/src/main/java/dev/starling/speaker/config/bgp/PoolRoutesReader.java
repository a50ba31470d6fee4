package dev.starling.speaker.config.bgp;

import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.core.bgp.plan.ClusterSettings;
import org.jspecify.annotations.Nullable;

/** Reads {@code announce} and {@code bgp} of the elements of {@code kubernetes.pools}. */
public final class PoolRoutesReader {
  private final Faults faults;
  private final boolean bgpEnabled;

  public PoolRoutesReader(Faults faults, boolean bgpEnabled) {
    this.faults = faults;
    this.bgpEnabled = bgpEnabled;
  }

  /**
   * Returns null if routers do not reach the pool. {@code interfaces} is the setting that only
   * layer 2 uses.
   */
  public ClusterSettings.@Nullable Pool read(Section pool, Setting interfaces) {
    Announce announce = new AnnounceReader(faults, ClusterTable.POOLS, null).read(pool);
    if (announce == null || !announce.isRouted()) {
      return null;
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
    return new ClusterSettings.Pool(
        announce.l2(),
        announce.advertisement(),
        announce.ownerOnly(),
        new LabelReader(faults).selector(new Fields(options, faults), ClusterTable.POOL_SELECTOR));
  }
}
