package dev.starling.settings.config;

import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.settings.config.KubernetesSection.NodeStates;
import dev.starling.settings.config.KubernetesSection.Pool;
import dev.starling.settings.config.assign.AssignReader;
import dev.starling.settings.config.assign.AssignTable;
import dev.starling.settings.config.assign.PoolOptions;
import dev.starling.settings.config.bgp.AnnounceReader;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.config.yaml.YamlNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** Reads the section that makes Kubernetes the source of peers and services. */
final class KubernetesReader {
  private KubernetesReader() {}

  /**
   * Returns the section, which the file must have.
   *
   * @param namespace the one that the speaker runs in, or null
   * @param routed whether BGP is on
   */
  static KubernetesSection read(
      Section file, @Nullable String namespace, boolean routed, Variables variables) {
    for (Setting setting : List.of(Settings.PEERS, Settings.SERVICES, Settings.ONE_NODE_CLUSTER)) {
      Value given = file.get(setting);
      boolean off =
          setting.kind() == Setting.Kind.FLAG && Boolean.FALSE.equals(given.quietly().flag());
      if (!given.isEmpty() && !off) {
        given.fault("comes from Kubernetes", "remove it, or the section " + Settings.KUBERNETES);
      }
    }
    Section section = file.subsection(Settings.KUBERNETES);
    boolean assign = readFlag(section.get(AssignTable.ASSIGN, variables, Variables.ASSIGN));
    boolean generateKey =
        readFlag(section.get(AssignTable.GENERATE_KEY, variables, Variables.GENERATE_KEY));
    FeatureValues features =
        SettingsFeatures.read(feature -> feature.readKubernetes(section, variables));
    String own = namespace(section, namespace);
    String metallb = text(section.get(KubernetesSettings.METALLB_NAMESPACE));
    Value autoRotate =
        section.get(KubernetesSettings.AUTO_ROTATE, variables, Variables.AUTO_ROTATE);
    Value ping = section.get(Settings.PING, variables, Variables.PING);
    var bestEffort =
        new KubernetesSection.BestEffort(
            ConnectionsReader.isBestEffort(file, variables),
            !ping.isPresent() && variables.isBestEffort("ping"));
    return new KubernetesSection(
        own,
        text(section.get(KubernetesSettings.KUBECONFIG)),
        metallb == null ? own : metallb,
        withDefault(section, KubernetesSettings.POD_SELECTOR),
        secret(section, generateKey),
        classes(section),
        nodeStates(section),
        text(section.get(KubernetesSettings.DRAIN_ANNOTATION)),
        excluded(section.get(KubernetesSettings.EXCLUDE_INTERFACES)),
        pools(section.get(KubernetesSettings.POOLS), routed, assign),
        section.flag(KubernetesSettings.STATUS),
        section.flag(KubernetesSettings.EVENTS),
        text(section.get(KubernetesSettings.CACHE_FILE)),
        isOff(autoRotate) ? null : autoRotate.duration(),
        assign,
        readExternalIps(section, assign),
        generateKey,
        section.flag(Settings.AVOID_DEAD_PODS),
        readFlag(ping) || bestEffort.ping(),
        bestEffort,
        SettingsFeatures.ALL.stream().anyMatch(feature -> feature.impliesDrain(features)),
        features);
  }

  private static NodeStates nodeStates(Section section) {
    return new NodeStates(
        section.flag(KubernetesSettings.IGNORE_EXCLUDE_LABEL),
        section.flag(KubernetesSettings.NOT_READY),
        section.flag(KubernetesSettings.OUT_OF_SERVICE),
        section.flag(KubernetesSettings.CORDONED),
        section.get(KubernetesSettings.CORDONED_LAST).flag());
  }

  private static boolean readExternalIps(Section section, boolean assign) {
    boolean allowed = section.flag(AssignTable.EXTERNAL_IPS);
    if (allowed && !assign) {
      section.fault(
          AssignTable.EXTERNAL_IPS,
          "needs kubernetes.assign",
          "turn that on, or remove this setting");
    }
    return allowed;
  }

  private static List<String> classes(Section section) {
    String single = withDefault(section, KubernetesSettings.LOAD_BALANCER_CLASS);
    Value list = section.get(KubernetesSettings.LOAD_BALANCER_CLASSES);
    Set<String> classes = new TreeSet<>();
    for (Value item : list.isEmpty() ? List.<Value>of() : list.items()) {
      String name = isOff(item) ? "" : item.text("a class, or \"\" for Services without one", 253);
      if (name != null && !name.matches("[\\w./-]*")) {
        item.refuse(
            "is not a class name", "write a name such as example.com/lan, or \"\" for none");
      } else if (name != null && !classes.add(name)) {
        item.refuseRepeat();
      }
    }
    if (!classes.isEmpty() && !single.isEmpty()) {
      list.fault("is set beside loadBalancerClass", "move that class into this list");
    }
    return classes.isEmpty() ? List.of(single) : List.copyOf(classes);
  }

  private static boolean readFlag(Value value) {
    return Boolean.TRUE.equals(value.flag());
  }

  private static String namespace(Section section, @Nullable String own) {
    Value value = section.get(KubernetesSettings.NAMESPACE);
    String given = text(value);
    if (given != null) {
      return given;
    }
    if (own != null && AssignReader.isNamespace(own)) {
      return own;
    }
    if (!value.isPresent() || isOff(value)) {
      section.faultAtStart(
          KubernetesSettings.NAMESPACE,
          "is missing, and neither STARLING_NAMESPACE nor a service account provides it",
          "give the namespace of the speakers' Pods");
    }
    return "";
  }

  /* An empty text says that there is none. A null could mean that too, or the default. */
  private static String secret(Section section, boolean generateKey) {
    Setting setting = KubernetesSettings.SECRET;
    YamlNode node = section.raw(setting.name());
    if (node instanceof YamlNode.Scalar scalar && scalar.text().isEmpty()) {
      if (generateKey) {
        String remedy = "name a Secret, or write generateKey: false";
        section.fault(setting, "is empty, but generateKey needs one", remedy);
      }
      return "";
    }
    if (node != null && node.isNothing()) {
      String remedy = "write \"\" for no Secret, or leave the key out for " + setting.defaultText();
      section.fault(setting, "is null", remedy);
    }
    return withDefault(section, setting);
  }

  private static List<String> excluded(Value list) {
    List<String> patterns = new ArrayList<>();
    for (Value item : list.items()) {
      String text = item.regex(256);
      try {
        if (text != null) {
          patterns.add(Pattern.compile(text).pattern());
        }
      } catch (PatternSyntaxException e) {
        item.refuse("is not a regular expression", "correct its syntax");
      }
    }
    return list.isPresent() ? List.copyOf(patterns) : KubernetesSettings.NOT_GENERAL;
  }

  private static List<Pool> pools(Value list, boolean routed, boolean assign) {
    Set<String> names = new HashSet<>();
    return list.isEmpty()
        ? List.of()
        : list.each(
            item -> AssignReader.refuseIfManifest(item) ? null : pool(item, names, routed, assign));
  }

  private static Pool pool(Value item, Set<String> names, boolean routed, boolean assign) {
    Section pool = item.section();
    String name = withDefault(pool, KubernetesSettings.POOL_NAME);
    if (!name.isEmpty() && !names.add(name)) {
      pool.faultAtStart(
          KubernetesSettings.POOL_NAME, Faults.shown(name) + " is given twice", "keep one of them");
    }
    ClusterSettings.Pool routes =
        AnnounceReader.ofPool(pool, KubernetesSettings.POOL_INTERFACES, routed);
    PoolOptions options = AssignReader.options(pool);
    Value links = pool.get(KubernetesSettings.POOL_INTERFACES);
    List<String> addresses =
        pool.get(KubernetesSettings.POOL_ADDRESSES)
            .each(range -> AssignReader.range(range, assign));
    return new Pool(
        name,
        addresses,
        links.isEmpty() ? List.of() : links.each(Value::linkName),
        ServicesReader.readUnique(pool.get(KubernetesSettings.POOL_POLICY)),
        options,
        routes,
        SettingsFeatures.read(feature -> feature.readPool(pool, addresses)));
  }

  /** Helm charts write "" for a setting that is off. */
  private static boolean isOff(Value value) {
    boolean empty =
        value.node() instanceof YamlNode.Scalar it && !it.plain() && it.text().isEmpty();
    return empty && !value.setting().required() && value.setting().defaultText() == null;
  }

  private static @Nullable String text(Value value) {
    return isOff(value) ? null : value.text("a text");
  }

  private static String withDefault(Section section, Setting setting) {
    String given = text(section.get(setting));
    return given == null ? Objects.requireNonNullElse(setting.defaultText(), "") : given;
  }
}
