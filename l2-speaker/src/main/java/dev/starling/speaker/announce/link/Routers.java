package dev.starling.speaker.announce.link;

import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.arpndp.responder.Announcements;
import dev.starling.core.announce.l2.RouterUpdate;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.routine.Routine;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;

/** The thread that makes the links' routers follow a claim. It has sockets only after a claim. */
public final class Routers {
  private static final int QUEUE_MAX = 4_096;

  private record Round(Port port, List<AnnouncementSchedule.Due<ServiceIp>> items) {}

  private record Router(Port port, ServiceIp address) {}

  private record Job(RouterUpdate update, RouterWire wire) {}

  private final Routine routine = new Routine();
  private final Queue<Round> rounds = new LinkedBlockingQueue<>(QUEUE_MAX);
  private final Map<Router, Job> jobs = new HashMap<>();
  private final PortTable table;
  private final BooleanSupplier routed;
  private volatile List<Problem> problems = List.of();

  /** {@code routed} tests whether BGP is on. */
  public Routers(PortTable table, BooleanSupplier routed) {
    this.table = table;
    this.routed = routed;
  }

  /** Call it before the loop starts. A silenced table ends the work. */
  public void start() {
    table.onAnnounced(
        (port, items) -> {
          // A later round makes up for one that finds no room.
          if (!port.routers().isEmpty() && rounds.offer(new Round(port, items))) {
            routine.wake();
          }
        });
    routine.startOptional("routers", this::turn);
  }

  public List<Problem> problems() {
    return problems;
  }

  private long turn() {
    long now = System.nanoTime();
    for (Round round = rounds.poll(); round != null; round = rounds.poll()) {
      for (InetAddress address : round.port.routers()) {
        take(new Router(round.port, new ServiceIp(address)), round, now);
      }
    }
    long next = Instants.NEVER;
    List<Problem> found = new ArrayList<>();
    for (var each : Map.copyOf(jobs).entrySet()) {
      Job job = each.getValue();
      long due = job.update.advance(job.wire, now);
      job.update.misdirected().ifPresent(ip -> found.add(problem(each.getKey(), ip)));
      next = Instants.earlier(next, due);
      if (due == Instants.NEVER) {
        jobs.remove(each.getKey());
        job.wire.close();
      }
    }
    problems = List.copyOf(found);
    return next == Instants.NEVER ? Routine.UNTIL_WOKEN : next - System.nanoTime();
  }

  private void take(Router router, Round round, long now) {
    for (var item : round.items) {
      boolean first = item.part() == Announcements.Part.FIRST;
      if (item.key().isIpv6() == router.address.isIpv6() && (first || jobs.containsKey(router))) {
        jobs.computeIfAbsent(
                router,
                it ->
                    new Job(new RouterUpdate(), new RouterWire(table, it.port, it.address, routed)))
            .update
            .announced(item.key(), first, now);
      }
    }
  }

  private static Problem problem(Router router, ServiceIp ip) {
    return ProblemCode.ROUTER_NOT_FOLLOWING.of(
        ("The router %s on %s does not send the packets for %s to their owner: it answers a ping"
                + " from the node's address, but no reply for that IP arrives.")
            .formatted(router.address, router.port.name(), ip),
        "Remove the router's static or sticky entry for that IP, and let its firewall accept"
            + " pings from it.");
  }
}
