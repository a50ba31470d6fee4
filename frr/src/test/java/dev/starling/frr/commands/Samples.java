package dev.starling.frr.commands;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Community;
import dev.starling.frr.model.Export;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Password;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.frr.model.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Desired states for tests. */
public final class Samples {
  public static final String SECRET = "s3cr|t";
  public static final Neighbor A = plain("a", ServiceIp.of("10.0.0.1"), 65_000, 65_001);
  public static final Neighbor B = plain("b", ServiceIp.of("10.0.0.2"), 65_000, 65_001);

  private Samples() {}

  /** Returns a session with the default of every optional value. */
  public static Neighbor plain(String name, ServiceIp ip, long remoteAs, long localAs) {
    return new Neighbor(
        name,
        new PeerAddress.Ip(ip),
        Neighbor.PORT,
        new RemoteAs.Fixed(remoteAs),
        localAs,
        null,
        Timers.DEFAULT,
        null,
        false,
        false,
        false,
        null);
  }

  public static PeerAddress address(String text) {
    ServiceIp ip = ServiceIp.parse(text);
    return ip == null ? new PeerAddress.Link(text) : new PeerAddress.Ip(ip);
  }

  /** Returns a neighbor that has its address as its name, and a password. */
  public static Neighbor neighbor(
      String address, boolean multihop, boolean dualStack, @Nullable BfdProfile bfd) {
    return new Neighbor(
        address,
        address(address),
        Neighbor.PORT,
        RemoteAs.Dynamic.EXTERNAL,
        65_001,
        null,
        Timers.DEFAULT,
        new Password(SECRET),
        multihop,
        false,
        dualStack,
        bfd);
  }

  public static Router router(List<StaticBfdPeer> staticBfd, Neighbor... neighbors) {
    return new Router(65_001, ServiceIp.of("10.0.0.9"), 0, List.of(neighbors), staticBfd);
  }

  /** Returns a state in which the prefix number N has the exports under the key N. */
  public static Routing routing(Map<Integer, Set<Export>> routes, long med, Neighbor... neighbors) {
    TreeMap<Subnet, Set<Export>> prefixes = new TreeMap<>();
    routes.forEach((number, exports) -> prefixes.put(prefix(number), exports));
    return new Routing(router(List.of(), neighbors), prefixes, med, false);
  }

  static Subnet prefix(int number) {
    return new Subnet(ServiceIp.of("198.18." + number / 256 + "." + number % 256), 32);
  }

  public static Set<Export> community(int value) {
    var communities = new TreeSet<>(Set.of(Community.parse("1:" + value)));
    return Set.of(new Export(new TreeSet<>(), communities, null));
  }

  /** Runs the allowed steps until none is left, and returns their commands without contexts. */
  static List<String> converge(Differ differ, Routing routing, Predicate<Step> allowed) {
    List<String> commands = new ArrayList<>();
    for (List<Step> steps = differ.next(routing, allowed);
        !steps.isEmpty();
        steps = differ.next(routing, allowed)) {
      for (Step step : steps) {
        commands.addAll(step.commands().isEmpty() ? step.context() : step.commands());
        step.commit().run();
      }
    }
    return commands;
  }

  static List<String> converge(Differ differ, Routing routing) {
    return converge(differ, routing, _ -> true);
  }
}
