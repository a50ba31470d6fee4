package dev.starling.frr.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Interprets commands as bgpd does, and fails on those that bgpd would refuse or misread. */
final class FrrModel {
  /** An entry of a route map. Without a tag it matches every prefix. */
  private static final class Entry {
    final boolean permit;
    final SortedSet<String> sets = new TreeSet<>();
    String tag = "";

    Entry(boolean permit) {
      this.permit = permit;
    }
  }

  /** A neighbor: its settings by their first words, and its outbound map by family. */
  static final class Peer {
    final SortedMap<String, String> settings = new TreeMap<>();
    final Map<String, String> maps = new TreeMap<>();
    boolean enabled = true;
  }

  final SortedMap<String, Peer> peers = new TreeMap<>();
  private final Map<String, SortedMap<Integer, Entry>> maps = new HashMap<>();
  private final Map<String, String> networks = new TreeMap<>();
  private final SortedSet<String> options = new TreeSet<>();
  String as = "";
  String id = "";
  String med = "";
  private String family = "";
  private Entry entry = new Entry(false);

  int routeMaps() {
    return maps.size();
  }

  void run(String command) {
    boolean no = command.startsWith("no ");
    List<String> words = List.of(command.substring(no ? 3 : 0).split(" ", -1));
    switch (words.getFirst()) {
      case "router" -> router(no, words.get(2));
      case "route-map" -> routeMap(no, words);
      case "match" -> entry.tag = words.get(2);
      case "set" -> entry.sets.add(command);
      case "address-family" -> family = words.get(1);
      case "exit-address-family" -> family = "";
      case "network" -> network(no, words);
      case "neighbor" -> neighbor(no, words);
      default -> {
        if (command.contains("max-med")) {
          med = no ? "" : words.getLast();
        } else if (command.contains("router-id")) {
          id = words.getLast();
        } else {
          options.add(command);
        }
      }
    }
  }

  private void router(boolean no, String number) {
    assertThat(as).isIn(number, no ? number : "");
    as = no ? "" : number;
    if (no) {
      peers.clear();
      networks.clear();
      options.removeIf(option -> !option.contains("delay-timer"));
      id = "";
      med = "";
    }
  }

  private void routeMap(boolean no, List<String> words) {
    String name = words.get(1);
    if (no && words.size() == 2) {
      assertThat(maps.remove(name)).isNotNull();
      assertThat(networks).doesNotContainValue(name);
      peers.values().forEach(peer -> assertThat(peer.maps).doesNotContainValue(name));
      return;
    }
    SortedMap<Integer, Entry> map = maps.computeIfAbsent(name, _ -> new TreeMap<>());
    int sequence = Integer.parseInt(words.get(3));
    if (no) {
      assertThat(map.remove(sequence)).isNotNull();
      assertThat(map).isNotEmpty();
    } else {
      entry = new Entry(words.get(2).equals("permit"));
      assertThat(map.put(sequence, entry)).as("an edited entry").isNull();
    }
  }

  private void network(boolean no, List<String> words) {
    String prefix = words.get(1);
    assertThat(family).isEqualTo(familyOf(prefix));
    if (no) {
      assertThat(networks.remove(prefix)).isNotNull();
    } else {
      assertThat(maps).containsKey(words.getLast());
      networks.put(prefix, words.getLast());
    }
  }

  private void neighbor(boolean no, List<String> words) {
    String address = words.get(1);
    String setting = words.size() == 2 ? "interface" : words.get(2);
    if (no && setting.equals("interface")) {
      assertThat(peers.remove(address)).isNotNull();
      return;
    }
    if (words.contains("remote-as")) {
      assertThat(options).contains("bgp graceful-restart-disable");
      assertThat(peers.put(address, new Peer())).isNull();
    }
    Peer peer = Objects.requireNonNull(peers.get(address), address);
    if (setting.equals("shutdown")) {
      peer.enabled = no;
    } else if (no) {
      peer.settings.remove(setting);
    } else if (words.getLast().equals("out")) {
      peer.maps.put(family, words.get(3));
    } else {
      assertThat(
              !peer.enabled
                  || words.contains("remote-as")
                  || setting.equals("timers")
                  || setting.equals("bfd"))
          .as("%s would reset the session", words)
          .isTrue();
      String key = words.contains("connect") ? "connect" : setting;
      peer.settings.put(key + family, String.join(" ", words.subList(2, words.size())));
    }
  }

  /** Returns the attributes of each prefix that bgpd would send now, by "peer prefix". */
  SortedMap<String, String> sent() {
    SortedMap<String, String> sent = new TreeMap<>();
    peers.forEach(
        (address, peer) ->
            networks.forEach(
                (prefix, tagging) -> {
                  SortedMap<Integer, Entry> map = maps.get(peer.maps.get(familyOf(prefix)));
                  if (peer.enabled && map != null) {
                    Entry tagger =
                        Objects.requireNonNull(maps.get(tagging)).firstEntry().getValue();
                    map.values().stream()
                        .filter(
                            each ->
                                each.tag.isEmpty() || tagger.sets.contains("set tag " + each.tag))
                        .findFirst()
                        .filter(each -> each.permit)
                        .ifPresent(each -> sent.put(address + " " + prefix, each.sets.toString()));
                  }
                }));
    return sent;
  }

  /** Returns each session as its peer sees it, whatever the AS of the instance is. */
  SortedMap<String, String> sessions() {
    SortedMap<String, String> sessions = new TreeMap<>();
    peers.forEach(
        (address, peer) -> {
          SortedMap<String, String> settings = new TreeMap<>(peer.settings);
          settings.putIfAbsent("local-as", "local-as " + as + " no-prepend replace-as");
          String local = Objects.requireNonNull(settings.get("local-as")).split(" ", -1)[1];
          settings.replaceAll((_, value) -> value.replace("internal", local));
          sessions.put(address, settings + " " + peer.enabled + " " + id + " " + med + options);
        });
    return sessions;
  }

  private static String familyOf(String prefix) {
    return prefix.contains(":") ? "ipv6" : "ipv4";
  }
}
