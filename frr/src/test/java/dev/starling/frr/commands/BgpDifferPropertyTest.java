package dev.starling.frr.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Community;
import dev.starling.frr.model.Export;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Password;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import dev.starling.frr.model.Timers;
import dev.starling.histories.seeds.Seeded;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Random histories of desired states against {@link FrrModel}. {@code -Dseeds=N} runs more. */
class BgpDifferPropertyTest {
  private static final List<String> ADDRESSES = List.of("10.0.0.1", "10.0.0.2", "fd00::1", "eth0");
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final List<String> IPS =
      List.of("198.18.0.1", "198.18.0.2", "198.18.0.3", "2001:db8::1", "2001:db8::2");

  private final BgpDiffer differ = new BgpDiffer(/* restartSeconds= */ 0);
  private final FrrModel frr = new FrrModel();
  private final Map<String, Neighbor> neighbors = new TreeMap<>();
  private SplittableRandom random = new SplittableRandom(0);

  @Seeded(60)
  void eachChangeIsMinimalAndEndsLikeAFreshStart(long seed) {
    random = new SplittableRandom(seed);
    Routing before = Routing.NONE;
    for (int round = 0; round < 40; round++) {
      Routing next = change(before);
      boolean disturbed = random.nextInt(5) == 0;
      if (disturbed) {
        // Steps are held back, as after a refusal, and the state changes again before the end.
        apply(differ, frr, next, _ -> random.nextInt(4) > 0, random.nextInt(30), _ -> {});
        next = change(next);
      }
      Consumer<String> check = disturbed ? _ -> {} : invariants(before, next);
      apply(differ, frr, next, _ -> true, Integer.MAX_VALUE, check);
      FrrModel fresh = new FrrModel();
      apply(
          new BgpDiffer(/* restartSeconds= */ 0),
          fresh,
          next,
          _ -> true,
          Integer.MAX_VALUE,
          _ -> {});
      assertThat(frr.sent()).isEqualTo(expected(next)).isEqualTo(fresh.sent());
      assertThat(frr.sessions()).isEqualTo(fresh.sessions()).hasSameSizeAs(neighbors);
      assertThat(frr.routeMaps())
          .isLessThanOrEqualTo(2 + RouteClasses.SPARE_MAX + 2 * IPS.size() + ADDRESSES.size());
      before = next;
    }
  }

  /** Returns what must hold after each single command on the way between two states. */
  private Consumer<String> invariants(Routing before, Routing next) {
    SortedMap<String, String> old = expected(before);
    SortedMap<String, String> target = expected(next);
    Set<String> unrelated = new HashSet<>();
    for (Neighbor neighbor : next.router().neighbors()) {
      if (before.router().neighbors().contains(neighbor)) {
        unrelated.add(neighbor.address().text());
      }
    }
    Map<String, FrrModel.Peer> peers = new TreeMap<>(frr.peers);
    // Only these kinds of peers may force a new instance.
    boolean newInstanceAllowed =
        next.router().neighbors().stream()
            .anyMatch(
                each ->
                    !Long.toString(each.localAs()).equals(frr.as)
                        && !before.router().neighbors().contains(each)
                        && !each.remoteAs().equals(new RemoteAs.Fixed(65_000)));
    return command -> {
      if (newInstanceAllowed && command.startsWith("no router bgp")) {
        unrelated.clear();
      }
      for (String address : unrelated) {
        assertThat(command + " ").doesNotContain("neighbor " + address + " ");
        assertThat(frr.peers.get(address)).as(command).isSameAs(peers.get(address));
      }
      SortedMap<String, String> sent = frr.sent();
      sent.forEach(
          (key, value) -> assertThat(value).as(command).isIn(old.get(key), target.get(key)));
      for (String key : old.keySet()) {
        String address = key.substring(0, key.indexOf(' '));
        if (target.containsKey(key) && Objects.equals(frr.peers.get(address), peers.get(address))) {
          assertThat(sent).as(command).containsKey(key);
        }
      }
    };
  }

  private static void apply(
      BgpDiffer differ,
      FrrModel frr,
      Routing routing,
      Predicate<Step> allowed,
      int stepsMax,
      Consumer<String> check) {
    int done = 0;
    for (List<Step> steps = differ.next(routing, allowed);
        !steps.isEmpty();
        steps = differ.next(routing, allowed)) {
      for (Step step : steps) {
        if (done++ == stepsMax) {
          return;
        }
        assertThat(done).isLessThan(1_000);
        frr.run("exit-address-family");
        for (List<String> commands : List.of(step.context(), step.commands())) {
          commands.forEach(((Consumer<String>) frr::run).andThen(check));
        }
        step.commit().run();
      }
    }
  }

  /** What each peer must get, straight from the model's definitions. */
  private static SortedMap<String, String> expected(Routing routing) {
    SortedMap<String, String> expected = new TreeMap<>();
    for (Neighbor neighbor : routing.router().neighbors()) {
      for (var route : routing.routes().entrySet()) {
        SortedSet<Community> communities = new TreeSet<>();
        SortedSet<Long> prefs = new TreeSet<>();
        boolean reached = false;
        for (Export export : route.getValue()) {
          if (export.reaches(neighbor, route.getKey().first().isIpv6())) {
            reached = true;
            communities.addAll(export.communities());
            if (export.localPref() != null) {
              prefs.add(export.localPref());
            }
          }
        }
        if (reached) {
          expected.put(neighbor.address().text() + " " + route.getKey(), sets(communities, prefs));
        }
      }
    }
    return expected;
  }

  private static String sets(SortedSet<Community> communities, SortedSet<Long> prefs) {
    SortedSet<String> sets = new TreeSet<>();
    communities.stream()
        .collect(
            Collectors.groupingBy(
                each -> each.isLarge() ? "set large-community " : "set community ",
                Collectors.mapping(Community::numbers, Collectors.joining(" "))))
        .forEach((command, values) -> sets.add(command + values));
    if (!prefs.isEmpty()) {
      sets.add("set local-preference " + prefs.last());
    }
    return sets.toString();
  }

  private Routing change(Routing last) {
    for (String address : ADDRESSES) {
      Neighbor old = neighbors.get(address);
      switch (random.nextInt(14)) {
        case 0 -> neighbors.remove(address);
        case 1, 2 -> neighbors.put(address, neighbor(address, null));
        case 3, 4 -> neighbors.put(address, neighbor(address, old));
        default -> {}
      }
    }
    SortedMap<Subnet, Set<Export>> routes = new TreeMap<>(last.routes());
    for (String ip : IPS) {
      Subnet prefix = new Subnet(ServiceIp.of(ip), ip.contains(":") ? 128 : 32);
      switch (random.nextInt(8)) {
        case 0 -> routes.remove(prefix);
        case 1 -> routes.put(prefix, Set.of(Export.PLAIN));
        case 2, 3 -> routes.put(prefix, Set.copyOf(List.of(export(), export())));
        case 4 -> routes.put(prefix, routes.isEmpty() ? Set.of() : routes.firstEntry().getValue());
        default -> {}
      }
    }
    List<Neighbor> all = new ArrayList<>(neighbors.values());
    long as = all.isEmpty() ? 1 : all.getFirst().localAs();
    Router router = new Router(as, ServiceIp.of("10.0.0.9"), 0, all, List.of());
    return new Routing(router, routes, random.nextInt(3), false);
  }

  /** With {@code like}, only what a session survives is new: the name, the timers and BFD. */
  private Neighbor neighbor(String address, @Nullable Neighbor like) {
    Neighbor base =
        like != null
            ? like
            : new Neighbor(
                "",
                Samples.address(address),
                pick(List.of(179, 1179)),
                pick(
                    List.of(
                        new RemoteAs.Fixed(65_000),
                        new RemoteAs.Fixed(65_000),
                        RemoteAs.Dynamic.INTERNAL,
                        RemoteAs.Dynamic.EXTERNAL)),
                pick(List.of(65_001L, 65_001L, 65_002L)),
                null,
                Timers.DEFAULT,
                random.nextBoolean() ? new Password("p") : null,
                false,
                random.nextBoolean(),
                random.nextBoolean(),
                null);
    return new Neighbor(
        pick(NAMES),
        base.address(),
        base.port(),
        base.remoteAs(),
        base.localAs(),
        null,
        new Timers(pick(List.of(9, 30)), 3, pick(List.of(1, 2))),
        base.password(),
        false,
        base.gracefulRestart(),
        base.dualStack(),
        random.nextBoolean() ? BfdProfile.DEFAULT : null);
  }

  private Export export() {
    SortedSet<Community> communities = new TreeSet<>();
    some(List.of("1:1", "1:2", "large:1:2:3"))
        .forEach(each -> communities.add(Community.parse(each)));
    return new Export(some(NAMES), communities, random.nextBoolean() ? null : random.nextLong(3));
  }

  private SortedSet<String> some(List<String> values) {
    return values.stream()
        .filter(_ -> random.nextBoolean())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
