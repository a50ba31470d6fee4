package dev.starling.ipam;

import static dev.starling.ipam.TestPools.faulty;
import static dev.starling.ipam.TestPools.pool;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.AddressFamily;
import dev.starling.ipam.model.AssignablePools;
import dev.starling.ipam.model.Pool;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.Service.FamilyPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One seeded history of three allocators that may all lead, pause, crash and lag behind. Requests
 * and replies are delayed by any time, and a request that has timed out can still take effect.
 */
final class Simulation {
  private static final long SECOND = 1_000_000_000L;
  private static final int STEPS = 800;
  private static final Pool MAIN = pool("main", "10.0.0.1-10.0.0.2", "fd00::1-fd00::2");
  private static final Pool NARROW = pool("main", "10.0.0.1", "fd00::1");
  private static final Pool SPARE = pool("spare", "10.0.1.1");

  /** The first breach of a promise. */
  static final class Breach extends RuntimeException {
    Breach(String message) {
      super(message);
    }
  }

  private static final class Flight {
    final Watcher from;
    final Call call;
    final long readyAtStep;
    @Nullable Reply reply;
    boolean timedOut;

    Flight(Watcher from, Call call, long readyAtStep) {
      this.from = from;
      this.call = call;
      this.readyAtStep = readyAtStep;
    }
  }

  final ApiServerModel server = new ApiServerModel();
  int shared;
  int dualStack;
  int withdrawn;

  private final SplittableRandom random;
  private final Shortcut shortcut;
  private final boolean calm;
  private final List<Watcher> speakers = new ArrayList<>();
  private final int[] pausedUntil = new int[3];
  private final int[] deafUntil = new int[3];
  private final List<Flight> flights = new ArrayList<>();

  /** Each Service's forms since it had no IP. An edit can make sharers collide; a write cannot. */
  private final Map<String, List<Service>> forms = new HashMap<>();

  /* Each history has its own mix. A narrow one, of few Services and one IP, finds the races. */
  private final int names;
  private final int variety;
  private final boolean narrow;
  private final int slowWritesInTen;
  private final int slowOthersInTen;

  private boolean split;
  private int step;
  private long now;

  /**
   * Prepares a history.
   *
   * @param calm whether users do nothing that justifies taking an IP away
   */
  Simulation(long seed, Shortcut shortcut, boolean calm) {
    this(seed, shortcut, calm, List.of());
  }

  /** The same with probes, if other hosts hold {@code inUse}, which no Service requests. */
  Simulation(long seed, Shortcut shortcut, boolean calm, List<ServiceIp> inUse) {
    server.hasSegment = !inUse.isEmpty();
    inUse.forEach(ip -> server.hosts.put(ip, "a printer"));
    random = new SplittableRandom(seed);
    this.shortcut = shortcut;
    this.calm = calm;
    now = random.nextBoolean() ? Long.MAX_VALUE - 20 * SECOND : -20 * SECOND;
    narrow = !calm && random.nextInt(3) > 0;
    names = narrow ? random.nextInt(2, 4) : 5;
    variety = narrow && random.nextBoolean() ? 1 : 5;
    slowWritesInTen = random.nextInt(1, 7);
    slowOthersInTen = random.nextInt(3);
    server.poolLog.add(new AssignablePools(narrow ? List.of(NARROW) : List.of(MAIN, SPARE), false));
    server.onWrite = this::check;
    // An IP of an earlier allocator has no claim.
    if (variety > 1) {
      server.create(Draft.service("s0").sharing("k", 80).holding("main", "10.0.0.1"));
    }
    for (int i = 0; i < 3; i++) {
      speakers.add(start());
    }
  }

  private Watcher start() {
    AllocatorRole role = random.nextInt(4) == 0 ? AllocatorRole.STANDBY : AllocatorRole.LEADER;
    // Allocators that reuse an IP at once race more often, and so expose a shortcut sooner.
    var speaker = new Watcher(server, role, now, /* remembering= */ shortcut == Shortcut.NONE);
    if (shortcut == Shortcut.INCOMPLETE_LIST) {
      speaker.list(server.list().stream().filter(_ -> random.nextBoolean()).toList(), now);
    }
    return speaker;
  }

  void run() {
    run(this::editService, this::editPools);
  }

  /** Runs with fresh allocators on what the caller has put into the server, and with its edits. */
  void run(Runnable edit) {
    speakers.replaceAll(_ -> start());
    run(edit, () -> {});
  }

  private void run(Runnable editService, Runnable editPools) {
    for (step = 0; step < STEPS; step++) {
      now += random.nextInt(20) == 0 ? random.nextLong(3 * SECOND) : random.nextLong(SECOND / 100);
      int dice = random.nextInt(1000);
      if (dice < 70) {
        editService.run();
      } else if (dice < 80 && !narrow) {
        editPools.run();
      } else if (dice < 110) {
        disturb(random.nextInt(3));
      } else if (dice < 400) {
        turn(random.nextInt(3));
      } else {
        for (int i = 0; i < 3 && !flights.isEmpty(); i++) {
          advance(flights.get(random.nextInt(flights.size())));
        }
      }
    }
  }

  /** Lets every request land, and returns a leader that has had twenty quiet minutes. */
  Watcher settle() {
    return settle(true);
  }

  /** Without a prompt, nothing but its own timers wakes an allocator that leads already. */
  Watcher settle(boolean prompt) {
    flights.stream().filter(each -> each.reply == null).forEach(this::land);
    Watcher leader = speakers.getFirst();
    for (Flight flight : flights) {
      if (flight.from.equals(leader) && !flight.timedOut) {
        answer(flight, Objects.requireNonNull(flight.reply));
      }
    }
    if (prompt) {
      server.pools(MAIN, SPARE);
    }
    for (AllocatorRole role :
        prompt
            ? List.of(AllocatorRole.STANDBY, AllocatorRole.LEADER)
            : List.of(AllocatorRole.LEADER)) {
      leader.allocator.accept(new AllocatorInput.RoleChanged(role), now);
      rest(leader, role == AllocatorRole.LEADER ? 1_200 : 0);
    }
    return leader;
  }

  void rest(Watcher speaker, int seconds) {
    now = speaker.runUntil(now, now + seconds * SECOND, server::serve);
  }

  private void disturb(int index) {
    Watcher speaker = speakers.get(index);
    switch (random.nextInt(8)) {
      case 0, 5 -> speakers.set(index, start());
      case 1 -> {
        AllocatorRole role = random.nextInt(3) == 0 ? AllocatorRole.STANDBY : AllocatorRole.LEADER;
        speaker.allocator.accept(new AllocatorInput.RoleChanged(role), now);
      }
      case 2 -> {
        if (random.nextBoolean()) {
          speaker.allocator.accept(new AllocatorInput.Suspended("the watch broke"), now);
        }
        speaker.list(server.list(), now);
      }
      case 3, 4 -> pausedUntil[index] = step + random.nextInt(100);
      default -> deafUntil[index] = step + random.nextInt(300);
    }
  }

  private void turn(int index) {
    if (step < pausedUntil[index]) {
      return;
    }
    Watcher speaker = speakers.get(index);
    if (step >= deafUntil[index]) {
      speaker.watchServices(random.nextInt(6), now);
      speaker.watchPools(random.nextInt(2), now);
    }
    for (Call call : speaker.allocator.poll(now)) {
      Request request = call.request();
      int slowInTen = request instanceof Request.WriteStatus ? slowWritesInTen : slowOthersInTen;
      int delay = random.nextInt(10) < slowInTen ? random.nextInt(200) : 0;
      var flight = new Flight(speaker, call, step + delay);
      if (request instanceof Request.Post || request instanceof Request.WriteUsage) {
        answer(flight, server.serve(request));
      } else {
        flights.add(flight);
      }
    }
  }

  private void advance(Flight flight) {
    Reply reply = flight.reply;
    if (reply != null) {
      flights.remove(flight);
      if (!flight.timedOut) {
        answer(flight, reply);
      }
    } else if (step >= flight.readyAtStep) {
      land(flight);
    } else if (!flight.timedOut
        && !(flight.call.request() instanceof Request.Probe)
        && random.nextInt(100) == 0) {
      flight.timedOut = true;
      answer(flight, new Reply.Failed("no answer", 0));
    }
  }

  private void land(Flight flight) {
    flight.reply = shortcut.serve(server, flight.from, flight.call.request());
  }

  private void answer(Flight flight, Reply reply) {
    flight.from.allocator.accept(new AllocatorInput.Answered(flight.call.id(), reply), now);
  }

  private void editService() {
    Draft fresh = Draft.service("s" + random.nextInt(names));
    Draft service = server.services.get(fresh.key());
    if (service == null) {
      for (int i = random.nextInt(variety); i > 0; i--) {
        reshape(fresh);
      }
      server.create(fresh);
      return;
    }
    int dice = random.nextInt(10);
    if (dice < 2) {
      server.delete(service.key());
      return;
    }
    forms.computeIfAbsent(service.uid, _ -> new ArrayList<>()).add(service.build());
    if (!calm && dice < 4) {
      service.ips = List.of();
      forms.remove(service.uid);
    } else if (!calm && variety > 1 && dice < (narrow ? 5 : 8)) {
      reshape(service);
    } else if (!calm && variety > 1 && !narrow) {
      // An IP in use stays until its Service has another, so few other edits take one away.
      service.requesting("");
      service.fromPool(service.ips.stream().anyMatch(MAIN::contains) ? "spare" : "main");
    }
    server.touch(service);
  }

  private void reshape(Draft service) {
    switch (random.nextInt(8)) {
      case 0, 1, 2 -> service.sharing(random.nextInt(6) == 0 ? "" : "k", 80 + random.nextInt(3));
      case 3 ->
          service.stack(FamilyPolicy.REQUIRE_DUAL_STACK, AddressFamily.IPV4, AddressFamily.IPV6);
      case 4 ->
          service.stack(FamilyPolicy.PREFER_DUAL_STACK, AddressFamily.IPV6, AddressFamily.IPV4);
      case 5 ->
          service.stack(
              FamilyPolicy.SINGLE_STACK,
              List.of(AddressFamily.IPV4, AddressFamily.IPV6).get(random.nextInt(2)));
      case 6 -> service.requesting(random.nextBoolean() ? "" : "10.0.0." + random.nextInt(1, 3));
      default -> service.fromPool(List.of("", "main", "spare").get(random.nextInt(3)));
    }
  }

  private void editPools() {
    Pool half = pool("main", "10.0.0.2", "fd00::2");
    switch (random.nextInt(calm ? 7 : 8)) {
      case 0 -> server.pools();
      case 1 -> {
        // Without IPAddressPools the settings count, here with a pool of the same name.
        boolean fromSettings = server.poolLog.size() % 2 == 0;
        server.poolLog.add(
            new AssignablePools(
                fromSettings ? List.of(pool("main", "10.0.1.1")) : List.of(SPARE), fromSettings));
      }
      case 2 -> server.pools(faulty(half), SPARE);
      case 3 -> server.pools(pool("renamed", "10.0.0.1-10.0.0.2", "fd00::1-fd00::2"), SPARE);
      case 4 -> {
        // A mistake that is undone at once, but that a lagging watch may show for long.
        if (!split) {
          split = true;
          server.pools(half, SPARE);
        }
        server.pools(MAIN, SPARE);
      }
      case 7 -> server.pools(half, SPARE);
      default -> server.pools(MAIN, SPARE);
    }
  }

  private void check(Service service, List<ServiceIp> ips) {
    if (ips.stream().anyMatch(server.hosts::containsKey)) {
      throw new Breach("in use: " + ips + " to " + service);
    }
    if (!ips.containsAll(service.ips())) {
      withdrawn++;
      if (calm) {
        throw new Breach("renumbered: " + service + " to " + ips);
      }
    }
    dualStack += ips.size() - 1 > 0 ? 1 : 0;
    for (Service other : server.list()) {
      boolean joins =
          ips.stream().anyMatch(ip -> !service.ips().contains(ip) && other.ips().contains(ip));
      if (joins) {
        shared++;
        if (!mayShare(service, other)
            && forms.getOrDefault(other.uid(), List.of()).stream()
                .noneMatch(form -> !form.ips().isEmpty() && mayShare(service, form))) {
          throw new Breach("given twice: " + ips + " to " + service + " beside " + other);
        }
      }
    }
  }

  /* Not the allocator's own rule, which is under test. */
  static boolean mayShare(Service one, Service other) {
    return !one.sharingKey().isEmpty()
        && one.sharingKey().equals(other.sharingKey())
        && Collections.disjoint(one.spec().ports(), other.spec().ports());
  }
}
