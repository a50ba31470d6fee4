package dev.starling.speaker.cli.table;

import dev.starling.speaker.status.json.JsonTree;
import java.util.List;
import java.util.function.BiConsumer;

/** The section {@code assignment} of a status, for people. */
final class AssignmentTables {
  private static final int ROWS_MAX = 25;

  /** A count from here on is the allocator's word for a range that is too large to count. */
  private static final double COUNTLESS = 0x1p62;

  private final JsonTree assignment;

  AssignmentTables(JsonTree assignment) {
    this.assignment = assignment;
  }

  /** Passes each line of the summary as name and text; none for a speaker that does not assign. */
  void summary(BiConsumer<String, String> line) {
    String role = assignment.text("role");
    if (role.isEmpty()) {
      return;
    }
    String waiting = assignment.text("waitingFor");
    String state = waiting.isEmpty() ? "" : ", waiting: " + waiting;
    String leader = assignment.text("leader");
    String own = role.equals("standby") ? "standby" : "no role";
    if (role.equals("leader")) {
      line.accept("assign", "leader" + (waiting.isEmpty() ? ", " + workload() : state));
    } else if (leader.isEmpty()) {
      line.accept("assign", own + state + "; no speaker leads yet");
    } else {
      line.accept("assign", own + state + "; " + leader + " leads, and has the pools and Services");
      line.accept("  ask it", command(leader));
    }
    List<String> counters = List.of("assignments", "withdrawals", "failedRequests");
    if (counters.stream().anyMatch(name -> assignment.number(name) > 0)) {
      line.accept(
          "  so far",
          "%s assigned, %s withdrawn, %s failed requests"
              .formatted(counters.stream().map(assignment::text).toArray()));
    }
  }

  private String workload() {
    long pending = (long) assignment.number("pendingCount");
    String pools = assignment.objects("pools").isEmpty() ? "no pool, " : "";
    return pools + pending + (pending == 1 ? " Service" : " Services") + " pending";
  }

  private String command(String node) {
    String kubectl = "kubectl -n " + assignment.text("namespace");
    String pod =
        "%s get pod -o name -l '%s' --field-selector spec.nodeName=%s"
            .formatted(kubectl, assignment.text("podSelector"), node);
    return kubectl + " exec $(" + pod + ") -- starling status";
  }

  List<Table> tables() {
    return List.of(pools(), findings());
  }

  private Table pools() {
    List<JsonTree> pools = assignment.objects("pools");
    boolean faulty = pools.stream().anyMatch(pool -> !pool.text("fault").isEmpty());
    Table table = new Table("POOL", "IPV4 IN USE", "IPV6 IN USE", faulty ? "FAULT" : "");
    for (JsonTree pool : pools.stream().limit(ROWS_MAX).toList()) {
      table.row(pool.text("name"), use(pool, "IPv4"), use(pool, "IPv6"), pool.text("fault"));
    }
    return withRest(table, pools.size() - ROWS_MAX);
  }

  private static String use(JsonTree pool, String family) {
    long used = (long) pool.number("assigned" + family);
    double free = pool.number("available" + family);
    if (free >= COUNTLESS) {
      return used + " of 2^62 or more";
    }
    return used == 0 && free == 0
        ? ""
        : used + " of " + (used + (long) free) + (free == 0 ? ", full" : "");
  }

  private Table findings() {
    Table table = new Table("SERVICE", "IP", "CAUSE", "DETAIL");
    List<JsonTree> listed = assignment.objects("findings").stream().limit(ROWS_MAX).toList();
    for (JsonTree each : listed) {
      String ip = each.flag("pending") ? "pending" : "held";
      table.row(each.text("service"), ip, each.text("cause"), each.text("message"));
    }
    return withRest(table, (long) assignment.number("findingCount") - listed.size());
  }

  private static Table withRest(Table table, long more) {
    if (more > 0) {
      table.row("and " + more + " more", "", "", "");
    }
    return table;
  }
}
