package dev.starling.chaos.bgp;

import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** One entry of bgp-setting-cases.yaml, for the node {@code n<host>}. */
record SettingCase(String name, int number, int host, JsonNode spec) {
  static final ObjectMapper JSON = new ObjectMapper();

  /** What a lab has for all its sessions. */
  enum Trait {
    INTERNAL,
    /** Sessions that carry both families. They start zebra, which would hide that echo does. */
    BOTH_FAMILIES,
    ZEBRA_BLOCKED
  }

  static List<SettingCase> all(int host) {
    try (InputStream in = SettingCase.class.getResourceAsStream("/bgp-setting-cases.yaml")) {
      JsonNode file =
          JSON.valueToTree(new Load(LoadSettings.builder().build()).loadFromInputStream(in));
      List<SettingCase> cases = new ArrayList<>();
      file.forEachEntry(
          (name, spec) -> cases.add(new SettingCase(name, cases.size() + 1, host, spec)));
      return cases;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean fits(Set<Trait> traits) {
    return lines("only").stream().map(Trait::valueOf).allMatch(traits::contains)
        && lines("never").stream().map(Trait::valueOf).noneMatch(traits::contains);
  }

  String node() {
    return "n" + host;
  }

  boolean isUnnumbered() {
    return spec.path("peer").has("interface");
  }

  boolean hasBfd() {
    return spec.has("bfdPeer") || lines("router").contains("bfd");
  }

  /** Returns the router's name for the neighbor. */
  String nodeAddress() {
    return isUnnumbered() ? "to-" + node() : address(host);
  }

  String routerAddress() {
    return address(BgpLab.ROUTER);
  }

  List<String> ips() {
    List<String> both = List.of("198.18." + number + ".1", "2001:db8:" + number + "::1");
    return isUnnumbered() || spec.path("peer").has("dualStack")
        ? both
        : List.of(both.get(spec.has("ipv6") ? 1 : 0));
  }

  List<String> lines(String field) {
    return spec.path(field).valueStream().map(each -> fill(each.asString())).toList();
  }

  /** Adds the case to a settings file. */
  void addTo(ObjectNode file) {
    ObjectNode bgp = file.withObjectProperty("bgp").setAll(section("bgp"));
    ObjectNode session = bgp.withArrayProperty("peers").addObject();
    session.put("name", name).put("as", BgpLab.ROUTER_AS).setAll(section("peer"));
    if (!isUnnumbered()) {
      session.put("address", routerAddress());
    }
    ObjectNode service = file.withArrayProperty("services").addObject();
    service.put("name", name).put("address", "healthy").set("ips", JSON.valueToTree(ips()));
    service.withArrayProperty("announce").add("bgp");
    service.set("bgp", section("service"));
    if (spec.has("static")) {
      service.withArrayProperty("announce").add("static");
      session = section("static").put("address", routerAddress());
      bgp.withArrayProperty("staticBfd").add(session);
    }
    if (spec.has("profile")) {
      session.put("bfd", name);
      bgp.withArrayProperty("bfdProfiles").add(section("profile").put("name", name));
    }
  }

  /** Returns the node's lines for {@code ip -batch}. */
  String nodeNetwork() {
    if (isUnnumbered()) {
      return "link set uplink up\n";
    }
    if (spec.has("far")) {
      String gateway = spec.has("ipv6") ? Plan.ipv6Of(BgpLab.ROUTER) : Plan.ipv4Of(BgpLab.ROUTER);
      return fill("addr add $NODE dev lo nodad\nroute add $ROUTER via " + gateway + " src $NODE\n");
    }
    return fill(
        spec.has("onLink")
            ? "addr add $NODE dev eth0 nodad\nroute add $ROUTER dev eth0 src $NODE\n"
            : "addr add $NODE" + length() + " dev eth0\n");
  }

  /** Returns the router's lines for {@code ip -batch}. */
  String routerNetwork(Namespace node) {
    if (isUnnumbered()) {
      return fill("link add name $NODE up type veth peer name uplink netns " + node.name() + "\n");
    }
    String gateway = BgpLab.nextHop(nodeAddress(), node());
    return fill(
        spec.has("far")
            ? "addr replace $ROUTER dev lo\nroute add $NODE via " + gateway + "\n"
            : "addr replace $ROUTER" + length() + " dev eth0\n");
  }

  /** Returns the router's configuration. Like many a router, it also sends routes to the node. */
  String routerText(long nodeAs) {
    List<String> lines = new ArrayList<>();
    lines.add((isUnnumbered() ? "interface " : "") + "remote-as " + nodeAs);
    lines.add(lines("router").contains("port 1790") ? "timers connect 1" : "passive");
    if (!isUnnumbered()) {
      lines.add("update-source $ROUTER");
    }
    lines.addAll(lines("router"));
    StringBuilder text = new StringBuilder("router bgp " + BgpLab.ROUTER_AS + "\n");
    lines.forEach(line -> text.append("neighbor $NODE ").append(line).append('\n'));
    for (String ip : ips()) {
      text.append(ip.contains(":") ? "address-family ipv6\n" : "address-family ipv4\n");
      text.append("neighbor $NODE prefix-list ").append(name).append(" in\n");
      text.append("neighbor $NODE activate\nexit-address-family\n");
    }
    text.append("exit\n");
    if (host == 2) {
      // Only the case's own session can then bring its route.
      text.append("ip prefix-list %s permit 198.18.%s.0/24 le 32\n".formatted(name, number));
      text.append("ipv6 prefix-list %s permit 2001:db8:%s::/64 le 128\n".formatted(name, number));
    }
    if (spec.has("bfdPeer")) {
      text.append("bfd\npeer $NODE ")
          .append(spec.path("bfdPeer").asString())
          .append("\nexit\nexit\n");
    }
    return fill(text.toString());
  }

  private ObjectNode section(String field) {
    return (ObjectNode) JSON.readTree(spec.has(field) ? fill(spec.path(field).toString()) : "{}");
  }

  private String fill(String text) {
    return text.replace("$NODE", nodeAddress())
        .replace("$ROUTER", routerAddress())
        .replace("$ID", "192.0.2." + host);
  }

  private String address(int last) {
    return spec.has("ipv6") ? "fd90:" + number + "::" + last : "10.90." + number + "." + last;
  }

  private String length() {
    return spec.has("ipv6") ? "/64" : "/24";
  }

  @Override
  public String toString() {
    return name + " on " + node();
  }
}
