package dev.starling.migrate.kubernetes;

import dev.starling.kube.client.json.JsonTree;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Converts the options of MetalLB's programs. Starling reads MetalLB's objects itself. */
record MetalLb(Draft draft, String namespace) {
  static final String POOLS = "ipaddresspools.metallb.io";

  /** Converts one installation; of several, that in {@code wanted}, which may be empty. */
  static void convert(Draft draft, String wanted) {
    List<Workload> programs = draft.cluster.find(it -> isSpeaker(it) || isController(it));
    List<JsonTree> found =
        programs.isEmpty() && draft.classes.isEmpty()
            ? draft.cluster.reader().list(POOLS, "")
            : programs.stream().map(Workload::owner).toList();
    if (found.isEmpty()) {
      return;
    }
    String namespace =
        found.stream().anyMatch(it -> it.namespace().equals(wanted))
            ? wanted
            : found.getFirst().namespace();
    for (JsonTree each : found) {
      if (each.namespace().equals(namespace)) {
        draft.found("MetalLB", each);
      } else {
        draft.note(each, "it belongs to another MetalLB; select that with --namespace");
      }
    }
    if (wanted.isEmpty()) {
      draft.namespace = namespace;
    }
    new MetalLb(draft, namespace)
        .convertAll(
            programs.stream().filter(it -> it.owner().namespace().equals(namespace)).toList());
  }

  private static boolean isSpeaker(Workload it) {
    return it.declares("METALLB_NODE_NAME") || it.image().matches(".*metallb[-/]speaker");
  }

  private static boolean isController(Workload it) {
    return it.declares("METALLB_DEPLOYMENT") || it.image().matches(".*metallb[-/]controller");
  }

  private void convertAll(List<Workload> programs) {
    String objects = namespace;
    Options speaker = null;
    for (Workload program : programs) {
      var options = new Options(program, draft);
      if (options.flag("webhook-mode", "").equals("onlywebhook")) {
        continue;
      }
      draft.classes.add(options.flag("lb-class", ""));
      objects = options.flag("namespace", options.variable("METALLB_NAMESPACE", objects));
      if (!options.flag("config", "").isEmpty()) {
        draft.risk(
            program.owner(),
            "Starling does not read the ConfigMap of MetalLB before 0.13; convert it to"
                + " IPAddressPools first");
      }
      if (isSpeaker(program)) {
        speaker = options;
        speaker(program, options);
      }
    }
    if (programs.isEmpty()) {
      draft.classes.add("");
    }
    if (!objects.equals(draft.namespace)) {
      draft.set(objects, "settings", "kubernetes", "metallbNamespace");
    }
    List<JsonTree> peers = draft.cluster.reader().list("bgppeers.v1beta2.metallb.io", objects);
    if (!peers.isEmpty()) {
      bgp(peers, speaker);
    }
  }

  /** Starling starts beside this speaker, so it needs other ports. */
  private void speaker(Workload speaker, Options options) {
    draft.speakers.add(speaker, draft.cluster);
    draft.set(
        options.flag("ml-bindport", options.variable("METALLB_ML_BIND_PORT", "")).equals("7947")
            ? 7946
            : 7947,
        "port");
    draft.set("1m", "settings", "settle");
    if (options.variable("METALLB_BGP_TYPE", "").equals("frr")) {
      draft.set(7474, "httpPort");
      draft.note(
          speaker.owner(),
          "its FRR and Starling's must not connect at once, so switch BGP node by node");
    }
    if (options.isOn("", "ignore-exclude-lb")) {
      draft.set(true, "ignoreExcludeLabel");
    }
    for (JsonTree volume : speaker.pod().items("volumes")) {
      if (volume.text("name").equals("memberlist") && namespace.equals(draft.namespace)) {
        draft.set(volume.text("secret", "secretName"), "key", "existingSecret");
      } else if (volume.text("name").equals("metallb-excludel2")
          && volume.at("configMap").exists()) {
        excludeInterfaces(
            draft.cluster.reader().configMap(namespace, volume.text("configMap", "name")));
      }
    }
  }

  private void excludeInterfaces(JsonTree map) {
    try {
      var file =
          new JsonTree(
              new Load(LoadSettings.builder().build())
                  .loadFromString(map.text("data", "excludel2.yaml")));
      if (file.exists()) {
        draft.set(
            file.texts("announcedInterfacesToExclude"),
            "settings",
            "kubernetes",
            "excludeInterfaces");
      }
    } catch (YamlEngineException _) {
      draft.risk(
          map, "excludel2.yaml is not valid YAML; set settings.kubernetes.excludeInterfaces");
    }
  }

  private void bgp(List<JsonTree> peers, @Nullable Options speaker) {
    draft.set(true, "bgp", "enabled");
    boolean shared = speaker != null && speaker.variable("METALLB_BGP_TYPE", "").equals("frr-k8s");
    draft.guides.add(shared ? "frr-k8s" : "bgp-kubernetes");
    if (speaker != null && shared) {
      draft.set("frr-k8s", "bgp", "backend");
      draft.set(
          speaker.flag("frrk8s-namespace", speaker.variable("FRRK8S_NAMESPACE", namespace)),
          "bgp",
          "frrK8s",
          "namespace");
      if (speaker.isOn("", "frrk8s-secret-passthrough")) {
        draft.risks.add(
            "MetalLB's --frrk8s-secret-passthrough would conflict with Starling's sessions");
      }
      for (JsonTree peer : peers) {
        if (peer.at("spec", "sourceAddress").exists() || peer.at("spec", "localASN").exists()) {
          draft.risk(
              peer, "remove sourceAddress and localASN, which only Starling would pass to frr-k8s");
        }
      }
    } else if (peers.stream()
        .map(it -> it.at("spec"))
        .anyMatch(
            it ->
                !it.text("bfdProfile").isEmpty()
                    || !it.text("interface").isEmpty()
                    || it.isTrue("dualStackAddressFamily"))) {
      draft.set(true, "bgp", "bfd");
    }
    List<String> secrets =
        peers.stream()
            .map(it -> it.text("spec", "passwordSecret", "name"))
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList();
    if (!secrets.isEmpty()) {
      draft.set(secrets, "bgp", "passwordSecrets");
    }
    JsonTree extras = draft.cluster.reader().configMap(namespace, "bgpextras");
    if (!extras.at("data").isEmpty()) {
      draft.risk(extras, "its FRR commands have no counterpart");
    }
  }
}
