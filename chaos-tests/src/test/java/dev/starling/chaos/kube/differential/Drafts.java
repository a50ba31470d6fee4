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
import java.util.Collection;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Makes random Services, pools and parts of them, from so few values that they often collide. */
final class Drafts {
  /** Each name has addresses of its own, so pools never overlap. */
  static final List<String> POOLS = List.of("p1", "p2", "p3", "p4");

  static final List<String> TIERS = List.of("gold", "iron");

  private final Random random;
  private int services;

  Drafts(Random random) {
    this.random = random;
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  <T> T pick(Collection<T> all) {
    return List.copyOf(all).get(random.nextInt(all.size()));
  }

  ServiceDraft service(World world) {
    Stack stack = new Stack(policy(), chance(35));
    return new ServiceDraft(
        "s" + ++services,
        pick(World.NAMESPACES),
        chance(5) ? Kind.OTHER_CLASS : Kind.MANAGED,
        stack,
        pick(TIERS),
        chance(50) ? Request.NONE : request(world, stack),
        sharing(chance(40) ? key() : Annotation.NONE));
  }

  /** Returns a Service that resembles {@code holder}, and may be able to share its IPs. */
  ServiceDraft partner(ServiceDraft holder, List<String> ips) {
    Sharing theirs = holder.sharing();
    Sharing own = sharing(annotation(theirs.key().value(), "other"));
    Sharing alike =
        new Sharing(own.key(), own.protocol(), own.port(), theirs.local(), theirs.app());
    return new ServiceDraft(
        "s" + ++services,
        chance(70) ? holder.namespace() : pick(World.NAMESPACES),
        Kind.MANAGED,
        holder.stack(),
        holder.tier(),
        chance(60) ? requestOf(ips) : Request.NONE,
        chance(70) ? alike : own);
  }

  String policy() {
    return pick(List.of(SINGLE, SINGLE, SINGLE, PREFER, PREFER, REQUIRE));
  }

  Request request(World world, Stack stack) {
    String pool = world.pools().isEmpty() || chance(5) ? pick(POOLS) : pick(world.pools().keySet());
    List<String> ips = new ArrayList<>();
    for (String family : chance(90) ? stack.families() : List.of("IPv4")) {
      List<String> ends = List.of(".0.254", ".0.255", ".1.0", ".1.1");
      ips.add(
          family.equals("IPv4") ? ipv4(pool, pick(ends)) : ipv6(pool, "" + random.nextInt(1, 3)));
    }
    Annotation named = annotation(pool, pick(POOLS));
    return switch (random.nextInt(14)) {
      case 0 -> new Request(annotation(Request.NO_ADDRESS, ips.getFirst()), Annotation.NONE, "");
      case 1 -> new Request(new Annotation(ips.getFirst(), null), Annotation.NONE, ips.getFirst());
      case 2 -> new Request(requestOf(ips).ips(), annotation(pick(POOLS), pool), "");
      case 3 -> new Request(new Annotation("", ips.getFirst()), new Annotation("", pool), "");
      case 4, 5, 6, 7 -> new Request(Annotation.NONE, named, "");
      default -> requestOf(ips);
    };
  }

  private Request requestOf(List<String> ips) {
    if (ips.size() == 1 && chance(45)) {
      return new Request(Annotation.NONE, Annotation.NONE, ips.getFirst());
    }
    String list = String.join(chance(50) ? "," : ", ", ips);
    return new Request(annotation(list, "10.9.9.9"), Annotation.NONE, "");
  }

  /** Changes at most one field. */
  Sharing edit(Sharing old) {
    Sharing next = sharing(chance(70) ? key() : Annotation.NONE);
    return switch (random.nextInt(4)) {
      case 0 -> new Sharing(next.key(), old.protocol(), old.port(), old.local(), old.app());
      case 1 -> new Sharing(old.key(), next.protocol(), next.port(), old.local(), old.app());
      case 2 -> new Sharing(old.key(), old.protocol(), old.port(), !old.local(), old.app());
      default -> new Sharing(old.key(), old.protocol(), old.port(), old.local(), next.app());
    };
  }

  private Sharing sharing(Annotation key) {
    String app = pick(List.of("web", "web", "dns", "dns", ""));
    return new Sharing(key, chance(70) ? "TCP" : "UDP", random.nextInt(80, 83), chance(45), app);
  }

  private Annotation key() {
    return chance(75) ? annotation("one", "two") : annotation("two", "one");
  }

  /** Spells {@code value} under either prefix, or over a {@code decoy} under the old one. */
  private Annotation annotation(String value, String decoy) {
    return switch (random.nextInt(5)) {
      case 0 -> new Annotation(value, decoy);
      case 1, 2 -> new Annotation(null, value);
      default -> new Annotation(value, null);
    };
  }

  PoolDraft pool(String name) {
    return new PoolDraft(name, ipv4Ranges(name), ipv6Ranges(name), chance(75), chance(40), scope());
  }

  @Nullable Scope scope() {
    if (chance(30)) {
      return null;
    }
    return new Scope(
        random.nextInt(POOLS.size()), some(World.NAMESPACES), some(World.TEAMS), some(TIERS));
  }

  private List<String> some(List<String> all) {
    return chance(55) ? List.of() : all.stream().filter(_ -> chance(60)).toList();
  }

  /** No range has a /32 at .0 or .255, which MetalLB subtracts twice from a pool's size. */
  List<Range> ipv4Ranges(String pool) {
    Range across = Range.of(ipv4(pool, ".0.254"), ipv4(pool, ".1.1"));
    Range low = new Range(ipv4(pool, ".0.254/31"), ipv4(pool, ".0.254"), ipv4(pool, ".0.255"));
    Range high = new Range(ipv4(pool, ".1.0/30"), ipv4(pool, ".1.0"), ipv4(pool, ".1.3"));
    return chance(10)
        ? List.of()
        : pick(List.of(List.of(across), List.of(low), List.of(high), List.of(high, low)));
  }

  List<Range> ipv6Ranges(String pool) {
    String zero = ipv6(pool, "");
    Range huge = new Range(zero + "/64", zero, ipv6(pool, "ffff:ffff:ffff:ffff"));
    Range pair = new Range(zero + "/127", zero, ipv6(pool, "1"));
    Range three = Range.of(ipv6(pool, "1"), ipv6(pool, "3"));
    return chance(35) ? List.of() : List.of(pick(List.of(huge, pair, three)));
  }

  private static String ipv4(String pool, String end) {
    return "10." + pool.substring(1) + end;
  }

  private static String ipv6(String pool, String end) {
    return "fd00:" + pool.substring(1) + "::" + end;
  }
}
