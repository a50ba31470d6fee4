package dev.starling.chaos.kube.differential;

import static dev.starling.chaos.kube.differential.ServiceDraft.PREFER;
import static dev.starling.chaos.kube.differential.ServiceDraft.REQUIRE;
import static dev.starling.chaos.kube.differential.ServiceDraft.SINGLE;

import dev.starling.chaos.kube.differential.PoolDraft.Range;
import dev.starling.chaos.kube.differential.PoolDraft.Scope;
import dev.starling.chaos.kube.differential.ServiceDraft.Annotation;
import dev.starling.chaos.kube.differential.ServiceDraft.Kind;
import dev.starling.chaos.kube.differential.ServiceDraft.Request;
import dev.starling.chaos.kube.differential.ServiceDraft.Sharing;
import dev.starling.chaos.kube.differential.ServiceDraft.Stack;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A fixed history that reaches every {@link Rule} and {@link Departure}. Random histories need far
 * more steps for that. It states no results: those are MetalLB's.
 */
final class Tour {
  private static final Stack PREFERS = new Stack(PREFER, false);
  private static final Stack REQUIRES = new Stack(REQUIRE, false);
  private static final Request MALFORMED = ips(Request.NO_ADDRESS);

  private final List<UnaryOperator<World>> steps = new ArrayList<>();
  private final PoolDraft open =
      new PoolDraft("p1", range("10.1.0.254", "10.1.1.1"), List.of(), true, true, null);

  private Tour() {}

  static List<UnaryOperator<World>> steps() {
    Tour tour = new Tour();
    tour.exhaustion();
    tour.requests();
    tour.sharing();
    tour.families();
    tour.scopes();
    return tour.steps;
  }

  private void exhaustion() {
    var unordered = List.of(Range.of("10.3.1.0", "10.3.1.3"), Range.of("10.3.0.254", "10.3.0.255"));
    var huge = new Range("fd00:3::/64", "fd00:3::", "fd00:3::ffff:ffff:ffff:ffff");
    put(open);
    put(new PoolDraft("p3", unordered, List.of(huge), false, false, null));
    put(service("a"));
    put(service("b").with(PREFERS));
    put(open.withRanges(open.ipv4(), range("fd00:1::1", "fd00:1::3")));
    put(service("c"));
    delete(service("a"));
    put(service("other").with(Kind.OTHER_CLASS));
  }

  private void requests() {
    ServiceDraft c = service("c");
    // The departure removes the Service, so the same request then comes from a new one.
    put(c.with(specIp("10.1.0.255")));
    put(c.with(specIp("10.1.0.255")));
    put(c.with(specIp("10.3.1.1")));
    put(c.with(new Request(new Annotation("10.3.1.2", "10.3.1.3"), Annotation.NONE, "")));
    put(c.with(MALFORMED));
    put(c.with(new Request(new Annotation("", "10.3.1.0"), Annotation.NONE, "")));
    put(c.with(new Request(Annotation.NONE, new Annotation(null, "p1"), "")));
    put(service("d").with(REQUIRES).with(pool("p3")));
  }

  private void sharing() {
    Request byOldPrefix = new Request(new Annotation(null, "10.3.1.3"), Annotation.NONE, "");
    ServiceDraft first = service("e").with(shares(80, true));
    ServiceDraft second = service("f").with(shares(81, true)).with(ips("10.3.1.3"));
    put(first.with(byOldPrefix));
    put(second);
    // A malformed request must not let a Service keep an IP that it cannot share.
    put(second.with(MALFORMED));
    put(second.with(MALFORMED).with(shares(80, true)));
    put(second.with(shares(80, true)));
    delete(second);
    put(service("g").with(shares(82, true)).with(pool("p3")));
    put(first.with(pool("p3")));
    put(first.with(pool("p3")).with(REQUIRES));
    put(service("h").with(shares(80, false)).with(pool("p3")));
    put(service("i").with(shares(81, false)).with(pool("p3")));
  }

  private void families() {
    put(service("j").with(REQUIRES));
    delete(service("j"));
    put(service("k").with(new Stack(REQUIRE, true)).with(ips("fd00:3::2,10.3.1.2")));
    // A departure removes it only if MetalLB happens to write the sorted IPs.
    delete(service("k"));
    put(service("l").with(specIp("10.3.1.2")));
    put(service("l").with(specIp("10.3.1.2")).with(PREFERS));
    put(service("l2").with(specIp("10.3.1.2")).with(PREFERS));
    put(service("d").with(pool("p3")));
    put(service("d").with(pool("p3")).with(Kind.CLUSTER_IP));
  }

  private void scopes() {
    PoolDraft byTeam = scoped(4, new Scope(2, List.of(), List.of("b"), List.of()));
    put(scoped(2, new Scope(1, List.of("blue"), List.of(), List.of("gold"))));
    put(byTeam);
    put(service("m", "blue").with(PREFERS));
    put(service("m", "blue").with(PREFERS).withTier("iron"));
    put(service("n", "blue").with(new Stack(SINGLE, true)).withTier("iron"));
    put(service("o"));
    delete(service("o"));
    put(open.withRanges(range("10.1.1.0", "10.1.1.3"), range("fd00:1::1", "fd00:1::3")));
    steps.add(world -> world.without(byTeam));
  }

  private void put(ServiceDraft service) {
    steps.add(world -> world.with(service));
  }

  private void put(PoolDraft pool) {
    steps.add(world -> world.with(pool));
  }

  private void delete(ServiceDraft service) {
    steps.add(world -> world.without(service));
  }

  private static ServiceDraft service(String name) {
    return service(name, "red");
  }

  private static ServiceDraft service(String name, String namespace) {
    Sharing none = new Sharing(Annotation.NONE, "TCP", 80, false, "web");
    return new ServiceDraft(
        name, namespace, Kind.MANAGED, new Stack(SINGLE, false), "gold", Request.NONE, none);
  }

  private static PoolDraft scoped(int number, Scope scope) {
    List<Range> ipv4 = range("10." + number + ".1.0", "10." + number + ".1.3");
    List<Range> ipv6 = range("fd00:" + number + "::1", "fd00:" + number + "::3");
    return new PoolDraft("p" + number, ipv4, ipv6, true, false, scope);
  }

  private static List<Range> range(String first, String last) {
    return List.of(Range.of(first, last));
  }

  private static Sharing shares(int port, boolean local) {
    return new Sharing(new Annotation("one", null), "TCP", port, local, "web");
  }

  private static Request ips(String list) {
    return new Request(new Annotation(list, null), Annotation.NONE, "");
  }

  private static Request pool(String name) {
    return new Request(Annotation.NONE, new Annotation(name, null), "");
  }

  private static Request specIp(String ip) {
    return new Request(Annotation.NONE, Annotation.NONE, ip);
  }
}
