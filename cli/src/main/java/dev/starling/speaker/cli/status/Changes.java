package dev.starling.speaker.cli.status;

import dev.starling.speaker.cli.table.IpSummary;
import dev.starling.speaker.status.json.JsonTree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Compares each status with the one before, apart from ages and counters. */
final class Changes {
  private Map<String, String> before = Map.of();

  /** Returns one line for each fact that is new, has changed or is gone. */
  List<String> next(JsonTree status, Verdict verdict) {
    Map<String, String> now = facts(status, verdict);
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

  private static Map<String, String> facts(JsonTree status, Verdict verdict) {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("verdict", verdict.text());
    for (JsonTree it : verdict.findings()) {
      // Not the message, which may hold an age that changes with every poll.
      String name = "finding " + it.text("cause") + " " + String.join(",", it.texts("nodes"));
      facts.putIfAbsent(name.strip(), it.text("level"));
    }
    facts.put("state", status.object("state").text("name"));
    for (JsonTree it : status.objects("problems")) {
      facts.merge(
          ("problem " + it.text("cause") + " " + it.text("peer")).strip(),
          it.text("message"),
          (a, b) -> a + " " + b);
    }
    for (JsonTree it : status.object("view").objects("members")) {
      String state = it.flag("settled") ? "settled" : "settling";
      facts.put("member " + it.text("node"), it.flag("draining") ? "draining" : state);
    }
    for (JsonTree it : status.objects("links")) {
      facts.put(
          "link " + it.text("name"),
          it.flag("usable") && !it.flag("dead") ? "usable" : "not usable");
    }
    for (JsonTree it : status.object("bgp").objects("peers")) {
      facts.put("bgp peer " + it.text("name"), it.flag("established") ? "established" : "down");
    }
    for (JsonTree it : status.objects("checks")) {
      facts.put("check " + it.text("service") + " " + it.text("name"), it.text("state"));
    }
    for (JsonTree it : status.objects("ips")) {
      String owner = it.has("owner") ? "owner " + it.text("owner") : "no owner";
      String silence = IpSummary.isSilent(it) ? ", silent " + it.text("silence") : "";
      facts.put("ip " + it.text("ip") + " " + it.text("service"), (owner + silence).strip());
    }
    for (JsonTree it : status.object("bgp").objects("routes")) {
      String why = it.flag("announced") ? "no session" : "withheld, " + it.text("reason");
      facts.put(
          "route " + it.text("ip") + " " + it.text("service"),
          it.flag("delivered") ? "announced" : why);
    }
    return facts;
  }
}
