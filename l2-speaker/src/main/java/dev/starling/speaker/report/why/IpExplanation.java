package dev.starling.speaker.report.why;

import dev.starling.speaker.status.json.JsonObject;
import dev.starling.speaker.status.json.JsonTree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Puts the members' facts about one IP into sentences. The first sentence is the summary. */
final class IpExplanation {
  private final String ip;
  private final SortedMap<String, JsonTree> facts;
  private final JsonTree view;
  private final List<String> headlines = new ArrayList<>();
  private final List<String> details = new ArrayList<>();
  private final Set<String> remedies = new LinkedHashSet<>();
  private final Map<String, JsonObject> nodes = new LinkedHashMap<>();
  private final List<String> answering;
  private final List<String> routing = new ArrayList<>();
  private final boolean unconfirmed;
  private boolean announced;
  private boolean answeredElsewhere;

  /**
   * Explains an IP.
   *
   * @param facts by node, of the members that know the IP; not empty
   * @param mute the members that have not answered
   */
  IpExplanation(String ip, String self, SortedMap<String, JsonTree> facts, List<String> mute) {
    this.ip = ip;
    this.facts = facts;
    // A speaker that has started during another node's grace does not know of it.
    JsonTree own = facts.getOrDefault(self, facts.firstEntry().getValue());
    view =
        facts.values().stream()
            .filter(it -> it.flag("proxying"))
            .findFirst()
            .filter(_ -> !own.has("graceMillis"))
            .orElse(own);
    answering =
        facts.keySet().stream()
            .filter(node -> of(node).flag("answering") && of(node).flag("layer2"))
            .toList();
    answering.forEach(this::answers);
    routes();
    if (view.flag("elected")) {
      owner(mute);
      candidates();
      disagreement();
    }
    boolean routed = facts.values().stream().anyMatch(it -> it.has("route"));
    boolean held = view.has("graceMillis");
    boolean muteMayAnnounce =
        (view.has("owner") && !held)
            ? mute.contains(view.text("owner"))
            : ((routed || held) && !mute.isEmpty());
    unconfirmed = !announced && (muteMayAnnounce || answeredElsewhere);
  }

  private JsonTree of(String node) {
    return facts.getOrDefault(node, view.object("none"));
  }

  private void answers(String node) {
    announced = true;
    JsonTree own = of(node);
    headlines.add(
        "%s answers %s for %s on %s, and has owned it for %s."
            .formatted(
                node,
                ip.contains(":") ? "NDP" : "ARP",
                ip,
                Prose.list(own.texts("links")),
                Prose.age(own.whole("sinceMillis"))));
  }

  private void owner(List<String> mute) {
    String owner = view.text("owner");
    JsonTree own = of(owner);
    if (answering.isEmpty() && view.has("graceMillis")) {
      restarting(owner);
    } else if (mute.contains(owner)) {
      headlines.add(owner + " owns " + ip + ", but has not confirmed that it announces it.");
      remedies.add(owner + ": Ask again, or read starling status there.");
    } else if (own.flag("answering")) {
      details.add(owner + " won the election because " + victory(own) + ".");
    } else if (answering.isEmpty()) {
      String code = (own.flag("elected") ? own : view).text("silence");
      if (code.isEmpty()) {
        code = own.flag("elected") && !own.flag("permit") ? "LOCAL_STALL" : "";
      }
      Reason reason =
          code.isEmpty()
              ? new Reason(
                  "its claim is not complete, or the IP's own card is down",
                  "Ask again; a move takes up to 1.25 s. Then see the links in starling status.")
              : ElectionReasons.silence(code);
      String who =
          owner.isEmpty() ? "No node owns " + ip : owner + " won " + ip + ", but is silent";
      who = code.equals("STALE_PLAN") ? "The owner of " + ip + " is unknown" : who;
      answeredElsewhere = code.equals("ANSWERED_ELSEWHERE");
      headlines.add(
          answeredElsewhere
              ? "Another host answers for " + ip + ", probably a node outside this group."
              : who + " because " + reason.clause() + ".");
      answeredElsewhere |= code.equals("STALE_PLAN");
      remedy("", reason);
    }
  }

  private void restarting(String owner) {
    List<String> holders = facts.keySet().stream().filter(it -> of(it).flag("proxying")).toList();
    announced |= !holders.isEmpty();
    headlines.add(
        "%s keeps %s while its speaker restarts, %s %s with its MAC address."
            .formatted(
                owner,
                ip,
                holders.isEmpty()
                    ? "but no node answers"
                    : "and " + Prose.subject(holders, "answers", "answer"),
                ip.contains(":") ? "NDP" : "ARP"));
    details.add(
        "The IP moves if the host falls silent, or when the restart grace ends in "
            + Prose.age(view.whole("graceMillis"))
            + ".");
    if (holders.isEmpty()) {
      remedies.add("Ask again. An IP with the policy unique needs a quorum without " + owner + ".");
    }
  }

  private String victory(JsonTree own) {
    long count = own.whole("candidateCount");
    if (count <= 1) {
      return "no other node is a full candidate";
    }
    return own.flag("byHash")
        ? "it is the first of " + count + " candidates by the hash of node name and IP"
        : "a placement rule, such as prefer or a health check, ranks it first of " + count;
  }

  private void candidates() {
    List<String> ranked = view.texts("candidates");
    ranked.forEach(node -> node(node, ranked.indexOf(node) + 1, "", "a candidate"));
    List<String> next = ranked.stream().filter(node -> !node.equals(view.text("owner"))).toList();
    if (!next.isEmpty() && view.has("owner")) {
      details.add("Next in line: " + Prose.list(next) + ".");
    }
    SortedMap<String, String> excluded = new TreeMap<>();
    facts.keySet().stream()
        .filter(node -> !view.has("excluded") && of(node).has("reason"))
        .forEach(node -> excluded.put(node, of(node).text("reason")));
    JsonTree seen = view.object("excluded");
    seen.names().forEach(node -> excluded.put(node, seen.text(node)));
    Map<Reason, List<String>> groups = new LinkedHashMap<>();
    if (view.has("graceMillis")) {
      excluded.remove(view.text("owner"));
    }
    excluded.forEach(
        (node, code) -> {
          Reason reason = checked(node, code, ElectionReasons.exclusion(code));
          node(node, null, code, reason.clause());
          groups.computeIfAbsent(reason, _ -> new ArrayList<>()).add(node);
        });
    groups.forEach((reason, names) -> group(names, "is passed over", "are passed over", reason));
    String owner = view.text("owner");
    if (of(owner).has("check")) {
      details.add(owner + " owns it as a last resort" + Prose.aside(of(owner).text("check")) + ".");
      remedy(owner, ElectionReasons.exclusion("UNHEALTHY"));
    }
  }

  private Reason checked(String node, String code, Reason reason) {
    return Set.of("UNHEALTHY", "CHECK_FAILED", "unhealthy", "demoted").contains(code)
        ? new Reason(reason.clause() + Prose.aside(of(node).text("check")), reason.remedy())
        : reason;
  }

  private void group(List<String> names, String singular, String plural, Reason reason) {
    details.add(Prose.subject(names, singular, plural) + " because " + reason.clause() + ".");
    boolean needsNode = !announced && view.texts("candidates").isEmpty();
    if (needsNode || !KubernetesReasons.isLayout(reason)) {
      remedy(Prose.list(names), reason);
    }
  }

  private void remedy(String who, Reason reason) {
    if (!reason.remedy().equals(Reason.NOTHING)) {
      remedies.add((who.isEmpty() ? "" : who + ": ") + reason.remedy());
    }
  }

  private void node(String node, @Nullable Integer rank, String code, String text) {
    nodes.put(
        node,
        new JsonObject()
            .with("node", node)
            .with("rank", rank)
            .with("reason", code)
            .with("text", text));
  }

  private void routes() {
    Map<String, List<String>> ways = new LinkedHashMap<>();
    Map<Reason, List<String>> groups = new LinkedHashMap<>();
    for (String node : facts.keySet().stream().filter(it -> of(it).has("route")).toList()) {
      JsonTree route = of(node).object("route");
      String code = route.text("withheld");
      if (route.flag("delivered")) {
        routing.add(node);
        ways.computeIfAbsent(way(route), _ -> new ArrayList<>()).add(node);
        node(node, null, "", "announces it " + way(route));
      } else {
        Reason reason =
            code.isEmpty() ? unsent(route) : checked(node, code, RouteReasons.withheld(code));
        groups.computeIfAbsent(reason, _ -> new ArrayList<>()).add(node);
        node(node, null, code.isEmpty() ? "noSession" : code, reason.clause());
      }
    }
    announced |= !routing.isEmpty();
    ways.forEach(
        (way, names) ->
            headlines.add(
                Prose.subject(names, "announces", "announce") + " " + ip + " " + way + "."));
    if (routing.isEmpty() && !groups.isEmpty()) {
      headlines.add("No router has a route to " + ip + " from a node that has answered.");
    }
    groups.forEach((reason, names) -> group(names, "sends no route", "send no route", reason));
  }

  private static String way(JsonTree route) {
    List<String> down = route.texts("down");
    return (route.texts("up").isEmpty()
            ? "by a static route with BFD"
            : "by BGP to " + Prose.list(route.texts("up")))
        + Prose.aside(down.isEmpty() ? "" : "no session with " + Prose.list(down));
  }

  private static Reason unsent(JsonTree route) {
    List<String> down = route.texts("down");
    if (!down.isEmpty()) {
      return new Reason(
          "no BGP session with " + Prose.list(down) + " is established",
          "Read the cause of the session's failure in starling status there.");
    }
    return route.flag("static")
        ? new Reason("no static BFD session is up", "Enable BFD on the router; allow UDP 3784.")
        : RouteReasons.withheld("noPeer");
  }

  private void disagreement() {
    Map<String, List<String>> opinions = new TreeMap<>();
    facts.forEach(
        (node, own) -> {
          if (own.has("owner")) {
            opinions.computeIfAbsent(own.text("owner"), _ -> new ArrayList<>()).add(node);
          }
        });
    if (opinions.size() > 1 && !(view.has("graceMillis") && answering.isEmpty())) {
      List<String> parts = new ArrayList<>();
      opinions.forEach(
          (owner, names) -> parts.add(Prose.subject(names, "elects ", "elect ") + owner));
      details.add("The members disagree on the owner: " + String.join("; ", parts) + ".");
      remedies.add("Ask again. If they still disagree, give all nodes the same settings.");
    }
  }

  boolean isAnnounced() {
    return announced;
  }

  /** Whether only a mute member, or a host outside the group, could announce the IP. */
  boolean isUnconfirmed() {
    return unconfirmed;
  }

  /** Whether a member elects an owner for the IP, or has a route for it. */
  boolean isPlanned() {
    return !headlines.isEmpty();
  }

  List<String> sentences() {
    List<String> all = new ArrayList<>(headlines);
    all.addAll(details);
    return all;
  }

  List<String> remedies() {
    return List.copyOf(remedies);
  }

  JsonObject json() {
    return new JsonObject()
        .with("ip", ip)
        .with("service", view.text("service"))
        .with("announced", announced)
        .with("unconfirmed", unconfirmed)
        .with("owner", view.has("owner") ? view.text("owner") : null)
        .with("answering", answering)
        .with("routedBy", routing)
        .with("sentences", sentences())
        .with("remedies", remedies())
        .with("nodes", nodes.values());
  }
}
