package dev.starling.migrate.kubernetes;

import dev.starling.election.ServiceIp;
import dev.starling.kube.client.json.JsonTree;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts kube-vip's BGP peers. Their text has passwords, so no message quotes it. */
record KubeVipPeers(Workload workload, Options options, Draft draft) {
  /** The host, then AS, password, multihop, port, MP-BGP options and BFD, after a colon each. */
  private static final Pattern PEER =
      Pattern.compile(
          "(?:unnumbered:(?<link>[-.\\w]+)|\\[(?<v6>[^]]*)]|(?<v4>[^:]*))(?::(?<rest>.*))?");

  /** Returns the names of the peers. */
  Set<String> convert() {
    Set<String> names = new TreeSet<>();
    try {
      String prefix = options.text("annotation", "annotations", "");
      if (!prefix.isEmpty()) {
        return Set.of(discover(prefix));
      }
      for (String entry : KubeVip.entries(options.variable("bgp_peers", ""))) {
        names.add(listed(entry));
      }
      String single = options.variable("bgp_peeraddress", "");
      if (!single.isEmpty()) {
        JsonTree fields =
            JsonTree.of(
                "as",
                Long.valueOf(options.text("bgp_peeras", "peerAS", "65000")),
                "multihop",
                options.isOn("bgp_multihop", "multihop") ? true : null);
        boolean secured = options.isSet("bgp_peerpass") || !options.flag("peerPass", "").isEmpty();
        names.add(
            add("address", ServiceIp.of(single).text(), fields, secured ? "bgp_peerpass" : ""));
      }
      if (names.isEmpty()) {
        draft.risk(
            workload.owner(), "it uses BGP, but migrate finds no peer; add settings.bgp.peers");
      }
    } catch (IllegalArgumentException _) {
      draft.risk(
          workload.owner(),
          "bgp_peers or another variable bgp_* has an invalid address or number, so peers are"
              + " missing");
    }
    return names;
  }

  private String listed(String entry) {
    Matcher peer = PEER.matcher(entry);
    if (!peer.matches()) {
      throw new IllegalArgumentException();
    }
    String[] parts = (Objects.toString(peer.group("rest"), "") + ":::::").split(":", -1);
    String link = peer.group("link");
    boolean dualStack = !parts[4].isEmpty() || options.isSet("mpbgp_nexthop");
    if (dualStack) {
      draft.note(
          workload.owner(), "the options mpbgp_* have no counterpart; FRR chooses the next hop");
    }
    JsonTree fields =
        JsonTree.of(
            "as", link != null && parts[0].matches("0?") ? "external" : Long.valueOf(parts[0]),
            "multihop", Options.isTrue(parts[2]) ? true : null,
            "port", parts[3].isEmpty() ? null : Long.valueOf(parts[3]),
            "dualStack", dualStack ? true : null,
            "bfd", profile((parts[5] + ";;;").split(";", -1)));
    String password = parts[1].isEmpty() ? "" : "bgp_peers";
    return link != null
        ? add("interface", link, fields, password)
        : add(
            "address",
            ServiceIp.of(Objects.toString(peer.group("v6"), peer.group("v4"))).text(),
            fields,
            password);
  }

  private String profile(String[] bfd) {
    if (!Options.isTrue(bfd[0])) {
      return "";
    }
    long receive = bfd[1].isEmpty() ? 300 : Long.parseLong(bfd[1]);
    long transmit = bfd[2].isEmpty() ? 300 : Long.parseLong(bfd[2]);
    long multiplier = bfd[3].isEmpty() ? 3 : Long.parseLong(bfd[3]);
    String name = "bfd-" + receive + "-" + transmit + "-" + multiplier;
    draft.bfdProfiles.add(
        JsonTree.of(
            "name",
            name,
            "receiveInterval",
            receive + "ms",
            "transmitInterval",
            transmit + "ms",
            "multiplier",
            multiplier));
    return name;
  }

  private String add(String field, String name, JsonTree fields, String passwordVariable) {
    String source = options.text("bgp_sourceip", "sourceIP", "");
    if (!options.text("bgp_sourceif", "sourceIF", "").isEmpty()) {
      draft.note(
          workload.owner(),
          "bgp_sourceif has no counterpart; the routing table selects the source address");
    }
    Set<String> nodes = workload.nodes(draft.cluster);
    boolean alone =
        draft.cluster.find(it -> it.declares("bgp_enable") && !it.equals(workload)).isEmpty();
    draft.peers.add(
        JsonTree.of("name", name, field, name)
            .merge(fields)
            .merge(
                JsonTree.of(
                    "localAs",
                    Long.valueOf(options.text("bgp_as", "localAS", "65000")),
                    "nodes",
                    alone ? null : nodes,
                    "source",
                    source,
                    "holdTime",
                    holdTime(),
                    "passwordFile",
                    passwordVariable.isEmpty()
                        ? null
                        : draft.passwordFile(
                            name, passwordVariable + " of " + workload.owner().title()))));
    return name;
  }

  private String holdTime() {
    return Long.parseLong(options.text("bgp_hold_time", "bgpHoldTimer", "30")) + "s";
  }

  /** Each numbered annotation is a peer, and all take their other values from the first. */
  private String discover(String prefix) {
    String name = "node-peers";
    Set<String> nodes = workload.nodes(draft.cluster);
    for (JsonTree node : draft.cluster.nodes()) {
      for (String key : node.fields("metadata", "annotations").keySet()) {
        if (!nodes.contains(node.name())
            || !key.matches(Pattern.quote(prefix) + "/(bgp-peers-[0-9]+-)?peer-ip")) {
          continue;
        }
        Function<String, String> of =
            field ->
                prefix
                    + (node.annotation(prefix + "/" + field).isEmpty() ? "/bgp-peers-0-" : "/")
                    + field;
        boolean secured = !node.annotation(of.apply("bgp-pass")).isEmpty();
        if (secured) {
          draft.passwords.put(
              node.name(),
              "the annotation " + of.apply("bgp-pass") + " of that Node, decoded from base64");
        }
        draft.discoveries.add(
            JsonTree.of(
                "name",
                name,
                "fromAnnotations",
                JsonTree.of(
                    "address",
                    key,
                    "as",
                    of.apply("peer-asn"),
                    "localAs",
                    of.apply("node-asn"),
                    "source",
                    of.apply("src-ip"),
                    "routerId",
                    of.apply("src-ip")),
                "defaults",
                JsonTree.of(
                    "holdTime",
                    holdTime(),
                    "multihop",
                    Options.isTrue(node.annotation(of.apply("peer-multi-hop")))
                        || options.isOn("bgp_multihop", "multihop")),
                "passwordSecret",
                secured ? Draft.PASSWORD_SECRET : null));
      }
    }
    return name;
  }
}
