package dev.starling.speaker.config.assign;

import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Values;
import dev.starling.speaker.config.assign.PoolOptions.ServiceAllocation;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the rows of {@link AssignTable}. */
public final class AssignReader {
  private static final Set<String> MANIFEST_KEYS = Set.of("apiVersion", "metadata", "spec");

  private final Faults faults;
  private final Variables variables;

  private boolean assign;
  private boolean generateKey;

  public AssignReader(Faults faults, Variables variables) {
    this.faults = faults;
    this.variables = variables;
  }

  /** Reads the two switches of the section {@code kubernetes}. */
  public void readSwitches(Section kubernetes) {
    assign = isOn(kubernetes, AssignTable.ASSIGN, Variables.ASSIGN);
    generateKey = isOn(kubernetes, AssignTable.GENERATE_KEY, Variables.GENERATE_KEY);
  }

  /**
   * Reads one element of {@code kubernetes.pools}.
   *
   * @param path where it stands, with a dot at the end
   */
  public PoolOptions readPool(Section pool, String path) {
    Fields fields = new Fields(pool, faults);
    return new PoolOptions(
        !Boolean.FALSE.equals(fields.flag(AssignTable.AUTO_ASSIGN)),
        fields.isSet(AssignTable.AVOID_BUGGY_IPS),
        allocation(pool.section(AssignTable.ALLOCATION), path + AssignTable.ALLOCATION + "."));
  }

  /** Returns whether an element of the pools is a whole IPAddressPool, and notes that fault. */
  public boolean refusesAsManifest(YamlNode pool, String path) {
    boolean manifest =
        pool instanceof YamlNode.Entries map
            && map.entries().stream().anyMatch(entry -> MANIFEST_KEYS.contains(entry.key().text()));
    if (manifest) {
      String remedy =
          "give name and the fields of its spec side by side, as in {name: lan, addresses: [...]},"
              + " or apply the object with kubectl";
      faults.add(pool, path, "has the form of an IPAddressPool", remedy);
    }
    return manifest;
  }

  /**
   * Returns an entry of a pool's addresses in MetalLB's syntax. An unreadable one is a fault only
   * with {@code assign}, because files with one have always been accepted without it.
   */
  public String range(String text, YamlNode node, String path) {
    String entry = PoolAddresses.normalised(text);
    Advice fault = assign ? PoolAddresses.fault(entry) : null;
    if (fault != null) {
      faults.add(node, path, fault.problem(), fault.remedy());
    }
    return entry;
  }

  public boolean assigns() {
    return assign;
  }

  public boolean generatesKey() {
    return generateKey;
  }

  private boolean isOn(Section section, Setting setting, String variable) {
    Fields fields = new Fields(section, faults);
    return fields.has(setting)
        ? fields.isSet(setting)
        : Boolean.TRUE.equals(
            variables.read(
                variable, section, setting, faults, (to, node) -> new Values(to).flag(node, "")));
  }

  /* As in an IPAddressPool, null is no serviceAllocation, and {} is one that matches everything. */
  private @Nullable ServiceAllocation allocation(@Nullable YamlNode node, String path) {
    if (node == null || node.isNothing()) {
      return null;
    }
    var fields = new Fields(new Section(node, AssignTable.ALLOCATION_PREFIX, path, faults), faults);
    return new ServiceAllocation(
        Objects.requireNonNullElse(fields.integer(AssignTable.PRIORITY), 0),
        namespaces(fields),
        new SelectorReader(faults, AssignTable.NAMESPACE_SELECTORS).read(fields),
        new SelectorReader(faults, AssignTable.SERVICE_SELECTORS).read(fields));
  }

  private Set<String> namespaces(Fields allocation) {
    Set<String> names = new HashSet<>();
    List<YamlNode> items = allocation.items(AssignTable.NAMESPACES);
    for (int i = 0; i < items.size(); i++) {
      YamlNode item = items.get(i);
      String at = allocation.path(AssignTable.NAMESPACES) + "[" + i + "]";
      String name = new Values(faults).word(item, at, "the name of a namespace");
      if (name != null && !name.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
        String remedy =
            name.contains("*")
                ? "list each namespace, or use namespaceSelectors"
                : "at most 63 lower-case letters, digits and hyphens";
        faults.add(item, at, item.what() + " is no name of a namespace", remedy);
      } else if (name != null && !names.add(name)) {
        faults.add(item, at, item.what() + " is given twice", "keep one of them");
      }
    }
    return names;
  }
}
