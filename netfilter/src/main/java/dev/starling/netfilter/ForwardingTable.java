package dev.starling.netfilter;

import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A cluster's table in nf_tables, once for each family. It turns conntrack on, and holds the {@link
 * Detour}s. For one thread.
 *
 * <p>Each write builds a new chain and new sets, and then points the hook at them. No element is
 * ever replaced, because kernels before 6.17 can miss it meanwhile.
 *
 * <p>Operators save the table with their firewall. Each rule must therefore load again from the
 * output of {@code nft list ruleset}, on a host that has none of its links yet.
 */
public final class ForwardingTable implements AutoCloseable {
  private static final String PREFIX = "starling-";
  private static final String HOOK_CHAIN = "unknown";
  private static final int HOOK_RULES = 2;
  private static final int PREROUTING = 0;

  /** After conntrack and before DNAT, so a dropped packet leaves no entry. */
  private static final int PRIORITY = -190;

  private static final int CHAIN_HOOK = 4;
  private static final int CHAIN_TYPE = 7;
  private static final int HOOK_NUMBER = 1;
  private static final int HOOK_PRIORITY = 2;
  private static final int SET_FLAGS = 3;
  private static final int SET_KEY_TYPE = 4;
  private static final int SET_KEY_LENGTH = 5;
  private static final int SET_DESCRIPTION = 9;
  private static final int SET_ID = 10;
  private static final int SET_TIMEOUT = 11;
  private static final int DESCRIPTION_SIZE = 1;
  private static final int FLAG_TIMEOUT = 0x10;
  private static final int TYPE_IPV4_ADDR = 7;
  private static final int TYPE_IPV6_ADDR = 8;
  private static final int ELEMENTS = 3;
  private static final int ELEMENT_KEY = 1;

  /** An attribute has at most 64 KiB. */
  private static final int ELEMENTS_MAX = 1_024;

  private static final int CLUSTER_CHARS_MAX = 240;
  private static final Pattern UNREADABLE = Pattern.compile("[^\\w./-]");

  private final Nfnetlink netlink = new Nfnetlink();
  private final String name;

  /** Older releases do not escape the cluster's name. */
  private final String formerName;

  /** The chain of each rule that this object has written. */
  private final Map<Family, List<String>> written = new EnumMap<>(Family.class);

  public ForwardingTable(String cluster) {
    name = nameOf(escaped(cluster));
    formerName = nameOf(cluster);
  }

  private static String nameOf(String cluster) {
    return PREFIX + cluster.substring(0, Math.min(cluster.length(), CLUSTER_CHARS_MAX));
  }

  /** nft prints a table's name without quotes, and cannot read other characters back. */
  private static String escaped(String cluster) {
    return UNREADABLE
        .matcher(cluster)
        .replaceAll(it -> "_" + Integer.toHexString(it.group().codePointAt(0)));
  }

  public String name() {
    return name;
  }

  /** Whether the table is there with its hook's rules, whichever process wrote it. */
  public boolean isInstalled(Family family) throws IOException {
    return isInstalled(family, name);
  }

  private boolean isInstalled(Family family, String table) throws IOException {
    Request rules = new Request().message(Batch.GET_RULE, Request.DUMP, family.number);
    rules.text(Batch.TABLE, table).text(Batch.RULE_CHAIN, HOOK_CHAIN);
    return names(rules, Batch.RULE_CHAIN).size() >= HOOK_RULES;
  }

  /**
   * Whether the table is as this object wrote it, and not flushed or replaced by a saved copy.
   * Before the first write, any installed table counts.
   */
  public boolean isIntact(Family family) throws IOException {
    List<String> chains = written.get(family);
    return chains == null ? isInstalled(family) : chains.equals(chainsOfRules(family));
  }

  private List<String> chainsOfRules(Family family) throws IOException {
    return names(query(Batch.GET_RULE, family), Batch.RULE_CHAIN).stream().sorted().toList();
  }

  /**
   * Replaces the detours of these families, and creates the table if need be.
   *
   * @param inForce runs once the detours apply, before the old ones are deleted
   */
  public void write(Set<Family> families, List<Detour> detours, Duration lifetime, Runnable inForce)
      throws IOException {
    // The host's monotonic clock also keeps the name apart from those of an earlier process.
    String chain = "hops-" + Long.toHexString(System.nanoTime());
    var batch = new Batch(netlink, name);
    for (Family family : families) {
      addChain(batch, family, chain, detours, lifetime);
      batch
          .add(Batch.NEW_CHAIN, family)
          .text(Batch.CHAIN_NAME, HOOK_CHAIN)
          .text(CHAIN_TYPE, "filter")
          .nest(CHAIN_HOOK)
          .u32(HOOK_NUMBER, PREROUTING)
          .u32(HOOK_PRIORITY, PRIORITY)
          .end();
      batch.delete(Batch.DELETE_RULE, family).text(Batch.RULE_CHAIN, HOOK_CHAIN);
      new Rule(batch, family, HOOK_CHAIN)
          .state(Rule.CT_NEW | Rule.CT_INVALID)
          .tcpWithoutSyn()
          .goTo(chain);
      new Rule(batch, family, HOOK_CHAIN).state(Rule.CT_INVALID).icmpErrorOfTcp().goTo(chain);
    }
    batch.commit();
    inForce.run();
    for (Family family : families) {
      deleteOthers(batch, family, chain);
    }
    batch.commit();
    for (Family family : families) {
      List<String> chains = chainsOfRules(family);
      // Another program may have replaced the table already.
      written.put(family, chains.contains(chain) ? chains : List.of(chain));
      if (lifetime.isPositive() && !formerName.equals(name)) {
        remove(family, formerName);
      }
    }
  }

  static void addChain(
      Batch batch, Family family, String chain, List<Detour> detours, Duration lifetime)
      throws IOException {
    batch.add(Batch.NEW_TABLE, family);
    batch.add(Batch.NEW_CHAIN, family).text(Batch.CHAIN_NAME, chain);
    // Old chains are found by their rules, because a dump of chains includes all of kube-proxy's.
    new Rule(batch, family, chain).count().proceed();
    Map<Set<ServiceIp>, String> sets = new HashMap<>();
    for (Detour detour : detours) {
      if (detour.family() != family || lifetime.toMillis() <= 0) {
        continue;
      }
      String set = chain + "-" + sets.size();
      String known = sets.putIfAbsent(detour.ips(), set);
      if (known == null) {
        addSet(batch, family, set, detour.ips(), lifetime);
      } else {
        set = known;
      }
      new Rule(batch, family, chain)
          .arrivesOn(detour.link())
          .ttlAbove(detour.ttlMax())
          .destinationIn(set)
          .setTtl(detour.firstTtl())
          .proceed();
      for (Detour.Gateway gateway : detour.gateways()) {
        new Rule(batch, family, chain)
            .arrivesOn(detour.link())
            .ttlAbove(gateway.ttlAbove())
            .destinationIn(set)
            .dup(gateway.address())
            .drop();
      }
      batch.commitIfLarge();
    }
  }

  private static void addSet(
      Batch batch, Family family, String set, Set<ServiceIp> ips, Duration lifetime)
      throws IOException {
    batch
        .add(Batch.NEW_SET, family)
        .text(Batch.SET_NAME, set)
        .u32(SET_ID, 0)
        .u32(SET_FLAGS, FLAG_TIMEOUT)
        .u32(SET_KEY_TYPE, family == Family.IPV4 ? TYPE_IPV4_ADDR : TYPE_IPV6_ADDR)
        .u32(SET_KEY_LENGTH, family.addressBytes)
        .bytes(SET_TIMEOUT, ByteBuffer.allocate(Long.BYTES).putLong(lifetime.toMillis()).array())
        .nest(SET_DESCRIPTION)
        .u32(DESCRIPTION_SIZE, ips.size())
        .end();
    for (var rest = ips.iterator(); rest.hasNext(); ) {
      Request out = batch.add(Batch.NEW_ELEMENTS, family).text(Batch.SET_NAME, set).nest(ELEMENTS);
      for (int count = 0; count < ELEMENTS_MAX && rest.hasNext(); count++) {
        addElement(out, rest.next());
      }
      out.end();
      batch.commitIfLarge();
    }
  }

  private static void addElement(Request out, ServiceIp ip) {
    out.nest(Batch.LIST_ELEMENT)
        .nest(ELEMENT_KEY)
        .bytes(Batch.DATA_VALUE, ip.address().getAddress())
        .end()
        .end();
  }

  private void deleteOthers(Batch batch, Family family, String chain) throws IOException {
    for (String old : Set.copyOf(names(query(Batch.GET_RULE, family), Batch.RULE_CHAIN))) {
      if (!old.equals(chain) && !old.equals(HOOK_CHAIN)) {
        batch.delete(Batch.DELETE_CHAIN, family).text(Batch.CHAIN_NAME, old);
      }
    }
    for (String old : Set.copyOf(names(query(Batch.GET_SET, family), Batch.SET_NAME))) {
      if (!old.startsWith(chain)) {
        batch.delete(Batch.DELETE_SET, family).text(Batch.SET_NAME, old);
        batch.commitIfLarge();
      }
    }
  }

  /** Deletes the table of a family, if it is there. */
  public void remove(Family family) throws IOException {
    remove(family, name);
    if (!formerName.equals(name)) {
      remove(family, formerName);
    }
  }

  private void remove(Family family, String table) throws IOException {
    if (netlink.ifPresent(
        new Request().message(Batch.GET_TABLE, 0, family.number).text(Batch.TABLE, table),
        _ -> true)) {
      var batch = new Batch(netlink, table);
      batch.delete(Batch.DELETE_TABLE, family);
      batch.commit();
    }
  }

  /** Deletes the tables of all clusters, but no other with such a name, and returns their names. */
  public static Set<String> removeAll() throws IOException {
    Set<String> removed = new TreeSet<>();
    try (var any = new ForwardingTable("")) {
      for (Family family : Family.values()) {
        Request all = new Request().message(Batch.GET_TABLE, Request.DUMP, family.number);
        for (String found : any.names(all, Batch.TABLE)) {
          if (found.startsWith(PREFIX) && any.isInstalled(family, found)) {
            any.remove(family, found);
            removed.add(found);
          }
        }
      }
    }
    return removed;
  }

  private Request query(int type, Family family) {
    return new Request().message(type, Request.DUMP, family.number).text(Batch.TABLE, name);
  }

  private List<String> names(Request query, int attribute) throws IOException {
    List<String> names = new ArrayList<>();
    netlink.ifPresent(query, each -> names.add(each.text(each.find(attribute))));
    return names;
  }

  /** Leaves the table to the next speaker. */
  @Override
  public void close() {
    netlink.close();
  }
}
