package dev.starling.cli.status;

import dev.starling.cli.feature.CommandFeatures;
import dev.starling.status.node.NodeStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Compares each status with the one before, apart from ages and counters. */
final class Changes {
  private Map<String, String> before = Map.of();

  /** Keeps the status, and returns a line for each fact that is new, has changed or is gone. */
  List<String> advanceTo(StatusView view) {
    Map<String, String> now = facts(view);
    List<String> lines = new ArrayList<>();
    now.forEach(
        (name, value) -> {
          if (!value.equals(before.get(name))) {
            lines.add(name + ": " + value);
          }
        });
    before.keySet().stream()
        .filter(it -> !now.containsKey(it))
        .forEach(it -> lines.add(it + ": gone"));
    before = now;
    return lines;
  }

  private static Map<String, String> facts(StatusView view) {
    NodeStatus status = view.status().value();
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("verdict", view.headline());
    for (var it : view.verdict().value().findings()) {
      // Not the message, which may hold an age that changes with every poll.
      String name = "finding " + it.cause() + " " + String.join(",", it.nodes());
      facts.putIfAbsent(name.strip(), it.level());
    }
    facts.put("state", status.state().name());
    for (var it : status.problems()) {
      facts.merge(
          ("problem " + it.cause() + " " + it.peer()).strip(), it.message(), (a, b) -> a + " " + b);
    }
    for (var it : status.members()) {
      String state = it.settled() ? "settled" : "settling";
      facts.put("member " + it.node(), it.draining() ? "draining" : state);
    }
    for (var it : status.links()) {
      facts.put("link " + it.name(), it.usable() && !it.dead() ? "usable" : "not usable");
    }
    if (status.bgp() != null) {
      for (var it : status.bgp().peers()) {
        facts.put("bgp peer " + it.name(), it.established() ? "established" : "down");
      }
    }
    for (var it : status.applications().checks()) {
      facts.put("check " + it.service() + " " + it.name(), it.state());
    }
    for (var it : status.ips()) {
      String owner = it.owner() != null ? "owner " + it.owner() : "no owner";
      String silence = it.isSilent() ? ", silent " + Objects.toString(it.silence(), "") : "";
      facts.put("ip " + it.ip() + " " + it.service(), (owner + silence).strip());
    }
    for (var it : status.routes()) {
      String why = it.announced() ? "no session" : "withheld, " + it.reason();
      facts.put("route " + it.ip() + " " + it.service(), it.delivered() ? "announced" : why);
    }
    CommandFeatures.outputs().forEach(it -> facts.putAll(it.watched(status)));
    for (var it : status.connections().drains()) {
      facts.put("connections " + it.ip() + " " + it.node(), "draining");
    }
    return facts;
  }
}
