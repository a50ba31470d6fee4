package dev.starling.netfilter;

import dev.starling.arpndp.link.Netlink;
import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkRefusedException;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.probe.HalfOpenProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The table that makes kube-proxy draw again when it has picked an avoided Pod
 * (design-kubernetes.md). It undoes the DNAT of a flow's first packet, and sends a copy through
 * {@code lo}. For one thread. The copy carries a packet priority, because network plugins use all
 * bits of the mark. Translating it in the output hook would bypass a local Pod's network policy.
 */
public final class RedrawTable implements AutoCloseable {
  private static final String PREFIX = "starling_pods-";
  private static final String COPIES = "copies";
  private static final String REDRAW = "redraw";
  private static final String FORWARD = "forward";
  private static final String OUTPUT = "output";
  private static final String TRANSLATED = "translated";
  private static final String DISGUISE = "disguise";
  private static final String REVEAL = "reveal";
  private static final String AVOIDED = "pods-";
  private static final String REFUSED = "refused-";
  private static final String SPARED = "spared-";
  private static final String STRAYS = "strays";

  /** The priority that identifies a copy. Network plugins use all bits of the mark. */
  static final int TAG = 0x5374_5264;

  /** The TTL counts the draws. After the last one, the packet goes to the avoided Pod. */
  private static final int FIRST_TTL = 64;

  private static final int LAST_TTL = 32;
  static final int BEFORE_RAW = -310;
  private static final int AFTER_DNAT = -90;

  /** A packet that the node's firewall refuses is never copied. */
  static final int AFTER_FIREWALLS = 1_000;

  /** kube-proxy marks the flows of outside clients so, and has the firewall accept them. */
  private static final int MASQUERADED = 0x4000;

  static final HostChange CHANGE =
      scope ->
          Stream.concat(
                  TableListing.tables(PREFIX, COPIES, 1).list(scope).stream(),
                  TableListing.tables(RedrawTrial.PREFIX, RedrawTrial.COPIES, 1)
                      .list(scope)
                      .stream())
              .toList();

  private final NetlinkChannel netlink = NetlinkChannel.netfilter();
  private final Netlink host = new Netlink();
  private final TableListing listing;
  private final String cluster;

  public RedrawTable(String cluster) {
    this.cluster = cluster;
    listing = new TableListing(netlink, TableListing.nameOf(PREFIX, cluster));
  }

  /** Has the kernel check the rules and load their modules, without a change. */
  public void check(Family family) throws IOException {
    var batch = new Batch(netlink, listing.name());
    batch.add(Batch.NEW_TABLE, family);
    Sets.addIps(batch, family, "check", Set.of(), Duration.ofSeconds(1));
    Sets.addIps(batch, family, SPARED + "check", Set.of(), Duration.ofSeconds(1));
    addRules(batch, family, "check");
    try {
      batch.check();
    } catch (NetlinkRefusedException e) {
      Obstacle container = Obstacle.UNPRIVILEGED_CONTAINER;
      if (e.errno == NetlinkException.EPERM
          && Obstacles.ofKernel(Set.of(family)).filter(container::equals).isPresent()) {
        throw new HeaderWriteRefused(container.cause(), e);
      }
      throw e;
    }
  }

  /** The speaker has NET_ADMIN, but only in the user namespace of a container. */
  public static final class HeaderWriteRefused extends IOException {
    private static final long serialVersionUID = 1;

    HeaderWriteRefused(String message, IOException cause) {
      super(message, cause);
    }
  }

  /** Tests whether the firewall passes a request of {@code source} that is drawn again. */
  public RedrawTrial.Result test(ServiceIp source, ServiceIp pod, int port) throws IOException {
    if (!pod.isIpv6()) {
      host.forwardFromLoopback();
    }
    return RedrawTrial.run(netlink, cluster, source, pod, port);
  }

  static ServiceIp loopback(Family family) {
    return ServiceIp.of(family == Family.IPV4 ? "127.0.0.1" : "::1");
  }

  /**
   * Replaces the avoided addresses of a family, and those that get no direct connection. They
   * expire after {@code lifetime}.
   *
   * @param spared the avoided Pods that still get the requests of this node's Pods
   */
  public void write(
      Family family,
      Set<ServiceIp> pods,
      Set<ServiceIp> refused,
      Set<ServiceIp> spared,
      Duration lifetime)
      throws IOException {
    if (family == Family.IPV4 && !pods.isEmpty()) {
      host.forwardFromLoopback();
    }
    Set<String> former = listing.sets(family);
    String set = AVOIDED + Long.toHexString(System.nanoTime());
    var batch = new Batch(netlink, listing.name());
    batch.add(Batch.NEW_TABLE, family);
    Sets.addIps(batch, family, set, pods, lifetime);
    Sets.addIps(batch, family, REFUSED + set, refused, lifetime);
    Sets.addIps(batch, family, SPARED + set, spared, lifetime);
    addRules(batch, family, set);
    if (!refused.isEmpty()) {
      refuse(batch, family, REFUSED + set);
    }
    batch.commit();
    former.forEach(old -> batch.delete(Batch.DELETE_SET, family).text(Batch.SET_NAME, old));
    batch.commit();
  }

  /** Returns the addresses that any speaker has left in the table; null without a table. */
  public @Nullable Set<ServiceIp> read(Family family) throws IOException {
    Set<String> sets = listing.sets(family);
    Set<ServiceIp> pods = new HashSet<>();
    for (String set : sets) {
      listing.keys(family, set).forEach(key -> pods.add(ServiceIp.ofBytes(key)));
    }
    return sets.isEmpty() ? null : pods;
  }

  /** A connection that names a Pod is never redirected. Its proxy tries the next Pod instead. */
  private static void refuse(Batch batch, Family family, String pods) {
    Function<String, Rule> direct =
        chain -> new Rule(batch, family, chain).opensConnection().destinationIn(pods).withoutNat();
    direct.apply(FORWARD).rejectWithReset();
    direct.apply(OUTPUT).ttlAtMost(HalfOpenProbe.TTL - 1).rejectWithReset();
  }

  private static void addRules(Batch batch, Family family, String pods) {
    Function<String, Rule> in = chain -> new Rule(batch, family, chain);
    UnaryOperator<Rule> copy = it -> it.setPriority(TAG).dupByRoute(loopback(family));
    batch.add(Batch.NEW_CHAIN, family).text(Batch.CHAIN_NAME, REDRAW);
    batch.delete(Batch.DELETE_RULE, family).text(Batch.RULE_CHAIN, REDRAW);
    copy.apply(in.apply(REDRAW).transport(false).undoDnat(false)).drop();
    copy.apply(in.apply(REDRAW).withoutChecksum().undoDnat(true).clearChecksum()).drop();
    copy.apply(in.apply(REDRAW).transport(true).undoDnat(true)).drop();

    Function<String, Rule> avoided = chain -> in.apply(chain).justTranslated().destinationIn(pods);
    batch.emptyHook(family, FORWARD, Batch.FORWARD, AFTER_FIREWALLS);
    in.apply(FORWARD)
        .justTranslated()
        .destinationIn(SPARED + pods)
        .arrivesFromOutside()
        .replaceMark(MASQUERADED, 0, 0)
        .accept();
    avoided.apply(FORWARD).arrivesFromOutside().setTtl(FIRST_TTL).proceed();
    avoided.apply(FORWARD).ttlAbove(LAST_TTL).goTo(REDRAW);

    batch.emptyHook(family, OUTPUT, Batch.OUTPUT, AFTER_FIREWALLS);
    avoided.apply(OUTPUT).transport(false).setTtl(FIRST_TTL).goTo(REDRAW);
    // A drop would fail the sender's system call. The copy is first to get its conntrack entry.
    Rule datagram = avoided.apply(OUTPUT).transport(true).setTtl(FIRST_TTL).undoDnat(true);
    copy.apply(datagram).setPriority(0).redoDnat(true).proceed();

    // kube-router applies a Pod's egress policy in the output hook too, where a copy has the
    // Service's address. It selects by the source.
    batch.emptyHook(family, DISGUISE, Batch.OUTPUT, BEFORE_RAW);
    in.apply(DISGUISE).priority(TAG).invertSource().proceed();
    batch.emptyHook(family, REVEAL, Batch.OUTPUT, AFTER_FIREWALLS - 1);
    in.apply(REVEAL).priority(TAG).invertSource().proceed();

    batch.emptyHook(family, COPIES, Batch.PREROUTING, BEFORE_RAW);
    in.apply(COPIES).priority(TAG).track().proceed();
    batch.emptyHook(family, TRANSLATED, Batch.PREROUTING, AFTER_DNAT);
    in.apply(TRANSLATED).priority(TAG).translated().setPriority(0).proceed();
    // Without a DNAT a copy would reach this host's own sockets, and firewalls trust lo.
    batch.emptyHook(family, STRAYS, Batch.INPUT, BEFORE_RAW);
    in.apply(STRAYS).priority(TAG).drop();
  }

  /** Deletes the table of a family, if it is there. */
  public void remove(Family family) throws IOException {
    listing.remove(family);
  }

  @Override
  public void close() {
    netlink.close();
  }
}
