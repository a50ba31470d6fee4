package dev.starling.settings.config.assign;

import dev.starling.settings.config.Advice;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.assign.PoolOptions.ServiceAllocation;
import dev.starling.settings.config.yaml.YamlNode;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the rows of {@link AssignTable}. */
public final class AssignReader {
  private static final Set<String> MANIFEST_KEYS = Set.of("apiVersion", "metadata", "spec");

  private AssignReader() {}

  /** Reads one element of {@code kubernetes.pools}. */
  public static PoolOptions options(Section pool) {
    return new PoolOptions(
        pool.flag(AssignTable.AUTO_ASSIGN),
        pool.flag(AssignTable.AVOID_BUGGY_IPS),
        allocation(pool));
  }

  /** Returns true after it has noted that an element of the pools is a whole IPAddressPool. */
  public static boolean refuseIfManifest(Value pool) {
    boolean manifest =
        pool.node() instanceof YamlNode.Entries map
            && map.entries().stream().anyMatch(entry -> MANIFEST_KEYS.contains(entry.key().text()));
    if (manifest) {
      String remedy =
          "give name and the fields of its spec side by side, as in {name: lan, addresses: [...]},"
              + " or apply the object with kubectl";
      pool.fault("has the form of an IPAddressPool", remedy);
    }
    return manifest;
  }

  /**
   * Returns an entry of a pool's addresses in MetalLB's syntax. An unreadable one is a fault only
   * with {@code assign}, because files with one have always been accepted without it.
   */
  public static @Nullable String range(Value value, boolean assign) {
    String text = value.text("a prefix or a range of addresses", 100);
    if (text == null) {
      return null;
    }
    String entry = PoolAddresses.normalised(text);
    Advice fault = assign ? PoolAddresses.fault(entry) : null;
    if (fault != null) {
      value.fault(fault.problem(), fault.remedy());
    }
    return entry;
  }

  /** Whether Kubernetes accepts the name for a namespace. */
  public static boolean isNamespace(String name) {
    return name.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
  }

  /* As in an IPAddressPool, null is no serviceAllocation, and {} is one that matches everything. */
  private static @Nullable ServiceAllocation allocation(Section pool) {
    YamlNode node = pool.raw(AssignTable.ALLOCATION);
    if (node == null || node.isNothing()) {
      return null;
    }
    Section section = pool.subsection(AssignTable.ALLOCATION);
    return new ServiceAllocation(
        section.integer(AssignTable.PRIORITY),
        namespaces(section),
        new SelectorListReader(AssignTable.NAMESPACE_SELECTORS).read(section),
        new SelectorListReader(AssignTable.SERVICE_SELECTORS).read(section));
  }

  private static Set<String> namespaces(Section allocation) {
    Set<String> names = new HashSet<>();
    for (Value item : allocation.get(AssignTable.NAMESPACES).items()) {
      String name = item.word("the name of a namespace");
      if (name != null && !isNamespace(name)) {
        String remedy =
            name.contains("*")
                ? "list each namespace, or use namespaceSelectors"
                : "at most 63 lower-case letters, digits and hyphens";
        item.refuse("is not a namespace name", remedy);
      } else if (name != null && !names.add(name)) {
        item.refuseRepeat();
      }
    }
    return names;
  }
}
