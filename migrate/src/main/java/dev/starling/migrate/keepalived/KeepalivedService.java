package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import dev.starling.migrate.keepalived.Instance.Vip;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The instances of all hosts that become one service.
 *
 * @param members the hosts that have it, in the order of the files
 */
record KeepalivedService(List<Member> members) {
  /** A host's part. Its first instance gives the priority. */
  record Member(KeepalivedHost host, List<Instance> instances) {
    Instance lead() {
      return instances.getFirst();
    }

    List<Vip> vips() {
      return instances.stream().flatMap(instance -> instance.vips().stream()).toList();
    }

    List<Tracker> trackers() {
      return instances.stream().flatMap(instance -> instance.trackers().stream()).toList();
    }

    /** The priority while all checks pass, less {@code loss}. */
    int priority(int loss) {
      int bonus =
          trackers().stream()
              .collect(Collectors.toMap(Tracker::name, Tracker::bonus, (first, _) -> first))
              .values()
              .stream()
              .mapToInt(Integer::intValue)
              .sum();
      return lead().priority() == 255
          ? 255
          : Math.clamp((long) lead().priority() + bonus - loss, 1, 254);
    }
  }

  /** Joins the instances that share an IP, a sync group, or a name and a router id. */
  static List<KeepalivedService> of(List<KeepalivedHost> hosts) {
    Map<String, String> parents = new HashMap<>();
    for (KeepalivedHost host : hosts) {
      for (Instance instance : host.knownInstances()) {
        List<String> keys = new ArrayList<>();
        instance.vips().stream().filter(v -> v.ip() != null).forEach(v -> keys.add("ip " + v.ip()));
        if (instance.group() != null) {
          keys.add("group " + host.number() + " " + instance.group());
        }
        keys.forEach(key -> parents.put(root(parents, key), root(parents, keyOf(instance))));
      }
    }
    Map<String, Map<Integer, Member>> services = new LinkedHashMap<>();
    for (KeepalivedHost host : hosts) {
      for (Instance instance : host.knownInstances()) {
        services
            .computeIfAbsent(root(parents, keyOf(instance)), _ -> new TreeMap<>())
            .computeIfAbsent(host.number(), _ -> new Member(host, new ArrayList<>()))
            .instances()
            .add(instance);
      }
    }
    return services.values().stream()
        .map(m -> new KeepalivedService(List.copyOf(m.values())))
        .toList();
  }

  private static String keyOf(Instance instance) {
    return "instance " + instance.routerId() + " " + instance.name();
  }

  private static String root(Map<String, String> parents, String key) {
    String root = key;
    while (!parents.getOrDefault(root, root).equals(root)) {
      root = parents.getOrDefault(root, root);
    }
    parents.put(key, root);
    return root;
  }

  Instance lead() {
    return members.getFirst().lead();
  }

  List<Instance> instances() {
    return members.stream().flatMap(member -> member.instances().stream()).toList();
  }

  List<Vip> vips() {
    return instances().stream().flatMap(instance -> instance.vips().stream()).toList();
  }

  /** Whether this text is one of its IPs. */
  boolean has(String address) {
    ServiceIp ip = ServiceIp.parse(address);
    return ip != null && vips().stream().map(Vip::ip).anyMatch(ip::equals);
  }

  /** What the trackers and notifications of all hosts run, by their lines. */
  Map<Directive, ScriptText> scripts() {
    Map<Directive, ScriptText> all = new LinkedHashMap<>();
    instances().forEach(instance -> all.putAll(instance.scripts()));
    return all;
  }

  /** The members, best first. */
  List<Member> ranked() {
    return members.stream()
        .sorted(
            Comparator.comparingInt((Member member) -> -member.priority(0))
                .thenComparing(member -> !member.lead().master()))
        .toList();
  }
}
