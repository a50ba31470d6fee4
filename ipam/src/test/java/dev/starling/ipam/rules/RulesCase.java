package dev.starling.ipam.rules;

import static dev.starling.ipam.Draft.ips;
import static dev.starling.ipam.Draft.service;
import static dev.starling.ipam.TestPools.pool;

import dev.starling.ipam.Draft;
import dev.starling.ipam.model.AssignablePools;
import dev.starling.ipam.model.Pool;
import dev.starling.ipam.model.Service;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Pools, namespaces and Services, and the decision for one more Service as a line of text. */
abstract class RulesCase {
  static final Pool LAN = pool("lan", "10.0.0.1-10.0.0.3");
  static final Pool DUAL = pool("dual", "fd00::1-fd00::2", "10.0.2.1-10.0.2.2");

  final AddressBook book = new AddressBook(_ -> {});
  final Map<String, SortedMap<String, String>> namespaces =
      new HashMap<>(Map.of("default", new TreeMap<>()));
  Responsibility responsibility = Responsibility.alone(List.of(""));
  private List<Pool> pools = List.of(LAN);

  void pools(Pool... all) {
    pools = List.of(all);
    book.restartSearches();
  }

  void exists(Draft service) {
    book.load(service.build());
  }

  String decide(Draft draft) {
    Service service = draft.build();
    boolean known = book.get(service.key()) != null;
    if (!known) {
      book.put(service);
    }
    var table = new PoolTable(new AssignablePools(pools, false));
    ServiceDecision decision =
        new AssignmentRules(responsibility, table, new Namespaces(namespaces), book)
            .decide(service);
    if (!known) {
      book.remove(service.key());
    }
    return switch (decision) {
      case ServiceDecision.Leave _ -> "leave";
      case ServiceDecision.Wait _ -> "wait";
      case ServiceDecision.Refuse refuse -> refuse.cause().word() + ": " + refuse.text();
      case ServiceDecision.Write(var ips, String pool, var withdrawal) ->
          (pool + " " + ips).strip() + (withdrawal == null ? "" : " since " + withdrawal.why());
    };
  }
}
