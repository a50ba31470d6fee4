package dev.starling.speaker.cli.table;

import dev.starling.membership.DropReason;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.status.json.JsonTree;
import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.ApiStatus.Internal;

/** A speaker's status for people. */
public final class StatusTable {
  private static final int STALLS_MAX = 3;

  private static final int SECOND_MILLIS = 1_000;
  private static final int MINUTE_MILLIS = 60 * SECOND_MILLIS;
  private static final int HOUR_MILLIS = 60 * MINUTE_MILLIS;
  private static final long DAY_MILLIS = 24L * HOUR_MILLIS;

  private final PrintWriter out;
  private final boolean all;

  /** The explanations of the words that the tables have used. */
  private final Set<String> legend = new LinkedHashSet<>();

  public StatusTable(PrintWriter out) {
    this(out, /* all= */ false);
  }

  /** Unless {@code all} is set, a summary takes the place of a long list of IPs. */
  @Internal
  public StatusTable(PrintWriter out, boolean all) {
    this.out = out;
    this.all = all;
  }

  /** Prints the status below the cluster's verdict and its findings. */
  @Internal
  public void print(JsonTree status, String verdict, List<JsonTree> findings, long omitted) {
    line("verdict", verdict);
    for (JsonTree finding : findings) {
      line("finding", nodesOf(finding) + finding.text("message"));
      if (!finding.text("remedy").isEmpty()) {
        line("  remedy", finding.text("remedy"));
      }
    }
    if (omitted > 0) {
      line("finding", "and " + omitted + " more" + (all ? "" : "; see --all"));
    }
    print(status);
  }

  public void print(JsonTree status) {
    head(status);
    members(status.object("view"));
    peers(status.object("membership"));
    links(status);
    List<JsonTree> ips = status.objects("ips");
    if (all || ips.size() <= IpSummary.ROWS_MAX) {
      ips(status);
    } else {
      section(IpSummary.of(ips));
      ips(status.with("ips", IpSummary.silent(ips)));
      line("ips", ips.size() + " in all; list them with --service, --node or --all");
    }
    new BgpTables(status.object("bgp")).tables(all).forEach(this::section);
    new AssignmentTables(status.object("assignment")).tables().forEach(this::section);
    section(BgpTables.notAnnounced(status.object("kubernetes")));
    checks(status);
    commands(status);
    failovers(status);
    config(status.object("config"));
    String scheduling = status.text("scheduling");
    if (!scheduling.isEmpty() && !scheduling.equals("normal")) {
      line("priority", scheduling);
    }
    if (!legend.isEmpty()) {
      out.println();
      legend.forEach(out::println);
    }
  }

  /** A peer's message says "this host", so it needs the peer's name. */
  private static String nodesOf(JsonTree finding) {
    List<String> nodes = finding.texts("nodes").stream().limit(3).toList();
    long more = finding.whole("nodeCount") - nodes.size();
    return nodes.isEmpty()
        ? ""
        : String.join(", ", nodes) + (more > 0 ? " and " + more + " more" : "") + ": ";
  }

  private String explained(String word, String meaning) {
    legend.add(String.format(Locale.ROOT, "%-10s = %s", word, meaning));
    return word;
  }

  private String markIf(boolean self) {
    return self
        ? " " + explained("*", "this node; as a usable link, any link for services that name none")
        : "";
  }

  private void head(JsonTree status) {
    JsonTree state = status.object("state");
    JsonTree permit = status.object("permit");
    JsonTree view = status.object("view");
    String why = state.text("why").isEmpty() ? "" : " (" + state.text("why") + ")";
    line("node", status.text("node") + ", starling " + status.text("version"));
    line("state", state.text("name") + " for " + age(state.number("ageMillis")) + why);
    for (JsonTree problem : status.objects("problems")) {
      line("problem", problem.text("message"));
      line("  remedy", problem.text("remedy"));
    }
    refusal(status.object("config"));
    for (JsonTree warning : status.objects("warnings")) {
      line("warning", warning.text("message"));
      line("  remedy", warning.text("remedy"));
    }
    line(
        "view",
        view.names().isEmpty()
            ? "none yet"
            : view.text("epoch")
                + " for "
                + age(view.number("ageMillis"))
                + ", "
                + view.objects("members").size()
                + (view.objects("members").size() == 1 ? " member of " : " members of ")
                + status.text("expected")
                + " expected, "
                + (status.flag("majority") ? "a majority" : "no majority"));
    status.objects("restarts").forEach(this::restart);
    String left = permit.text("remainingMillis");
    line(
        "permit",
        !permit.flag("held")
            ? "not held: silent"
            : left.isEmpty() ? "held" : "held, " + left + " ms left");
    boolean alone = view.objects("members").size() <= 1;
    if (alone && !view.names().isEmpty() && status.number("expected") > 1) {
      line("witness", witness(status));
    }
    // Only a speaker of an earlier version does not list this among its problems.
    String problem = status.object("membership").text("problem");
    if (!problem.isEmpty() && status.objects("problems").isEmpty()) {
      line("problem", problem);
    }
    group(status.object("membership"));
    new BgpTables(status.object("bgp")).summary(this::line);
    new AssignmentTables(status.object("assignment")).summary(this::line);
  }

  private void restart(JsonTree grace) {
    line(
        "restart",
        grace.text("node")
            + (grace.flag("planned") ? " is restarting its speaker" : " has lost its speaker")
            + ", and keeps "
            + grace.text("ips")
            + " IP(s) for at most "
            + age(grace.number("remainingMillis"))
            + "; this node answers for "
            + grace.text("answering")
            + " of them");
  }

  private void refusal(JsonTree config) {
    List<String> faults = config.texts("faults");
    faults.forEach(fault -> line("refused", fault));
    if (!faults.isEmpty()) {
      line("  remedy", "The previous settings stay in force. Correct the file as the fault says.");
    }
  }

  private static String witness(JsonTree status) {
    if (status.objects("links").isEmpty()) {
      return "not asked: no service needs a link";
    }
    String unasked =
        status.objects("links").stream()
            .filter(link -> link.flag("usable") && !link.flag("witness"))
            .map(link -> link.text("name"))
            .collect(Collectors.joining(" "));
    return !unasked.isEmpty()
        ? "none on " + unasked + ": its carrier counts"
        : status.flag("witnessed") ? witnessed(status) : "does not answer";
  }

  private static String witnessed(JsonTree status) {
    List<String> reached =
        status.objects("links").stream()
            .map(link -> link.text("reaches"))
            .filter(word -> !word.isEmpty())
            .toList();
    return reached.isEmpty() || reached.contains("witness")
        ? "answers"
        : "does not answer, but a peer's host does, or the last peer has left in order";
  }

  /** An older key has no deadline to count down to: its end depends on the file and the peers. */
  private static String keyState(JsonTree key) {
    String age = age(key.number("ageMillis"));
    if (key.flag("newest")) {
      return ", the newest for " + age;
    }
    String until =
        key.flag("listed")
            ? "while the key file lists it"
            : "until 10 min after all members have the newest";
    return ", loaded " + age + " ago, accepted " + until;
  }

  private void group(JsonTree membership) {
    for (JsonTree key : membership.objects("keys")) {
      List<String> laggards = key.texts("laggards");
      line(
          "key",
          key.text("id")
              + keyState(key)
              + (laggards.isEmpty() ? "" : ", not yet at " + String.join(" ", laggards)));
    }
    for (JsonTree capability : membership.objects("capabilities")) {
      if (!capability.flag("active")) {
        String nodes = String.join(" ", capability.texts("waitingFor"));
        line("upgrade", capability.text("name") + " is off until supported by " + nodes);
      }
    }
    hostProbe(membership.object("hostProbe"));
    if (membership.has("stallGraceMillis")) {
      long graceMillis = membership.whole("stallGraceMillis");
      String obstacle = membership.text("stallGraceObstacle");
      String none = obstacle.isEmpty() ? "no grace" : "no grace: " + obstacle;
      line("stalls", graceMillis == 0 ? none : "grace of " + graceMillis + " ms");
    }
    membership.objects("stalls").stream().limit(STALLS_MAX).forEach(this::stall);
    JsonTree drops = membership.object("drops");
    String dropped =
        drops.names().stream()
            .filter(reason -> drops.number(reason) > 0)
            .map(reason -> drops.text(reason) + " " + dropWords(reason))
            .collect(Collectors.joining(", "));
    line("dropped", dropped.isEmpty() ? "no datagrams" : "datagrams since the start: " + dropped);
  }

  private void stall(JsonTree stall) {
    line(
        "stall",
        "%s for %s ms, %s s ago: %s"
            .formatted(
                stall.text("node"),
                stall.whole("millis"),
                stall.whole("ageMillis") / 1_000,
                stall.text("outcome")));
  }

  private void hostProbe(JsonTree probe) {
    JsonTree hosts = probe.object("hosts");
    long answering =
        hosts.names().stream().filter(node -> hosts.text(node).equals("answers")).count();
    String state =
        switch (probe.text("state")) {
          case "active" -> "active; " + answering + " of " + hosts.names().size() + " hosts answer";
          case "waiting" ->
              "not in use until set on " + String.join(" ", probe.texts("waitingFor"));
          case "too-few-peers" -> "not in use: it needs three members and two observers";
          default -> "";
        };
    if (!state.isEmpty()) {
      line("host probe", state);
    }
  }

  private static String dropWords(String code) {
    return Stream.of(DropReason.values())
        .filter(reason -> reason.name().equalsIgnoreCase(code))
        .map(reason -> reason.describe() + " (" + code + ")")
        .findFirst()
        .orElse(code);
  }

  private void peers(JsonTree membership) {
    Table table = new Table("PEER", "IN THE VIEW", "NEWEST KEY", "LAST HEARD");
    for (JsonTree peer : membership.objects("peers")) {
      boolean heard = peer.number("lastHeardMillis") >= 0 && !peer.text("newestKeyId").isEmpty();
      table.row(
          peer.text("node"),
          peer.flag("member") ? "yes" : "no",
          peer.text("newestKeyId"),
          heard ? age(peer.number("lastHeardMillis")) + " ago" : "never");
    }
    section(table);
  }

  private void checks(JsonTree status) {
    Table table = new Table("SERVICE", "CHECK", "STATE", "FOR", "ON FAILURE", "LAST ERROR");
    for (JsonTree check : status.objects("checks")) {
      String error = check.text("lastError");
      table.row(
          check.text("service"),
          check.text("name"),
          check.text("state"),
          age(check.number("ageMillis")),
          check.text("onFailure"),
          error.isEmpty() ? "" : age(check.number("lastErrorAgoMillis")) + " ago: " + error);
    }
    section(table);
  }

  private void commands(JsonTree status) {
    Table table = new Table("SERVICE", "COMMAND", "STATE", "FOR", "REASON", "ERROR");
    for (JsonTree command : status.objects("commands")) {
      table.row(
          command.text("service"),
          command.text("command"),
          command.text("state"),
          age(command.number("ageMillis")),
          command.text("reason"),
          command.text("error"));
    }
    section(table);
  }

  private void members(JsonTree view) {
    Table table = new Table("MEMBER", "LIFE", "STATE", "USABLE LINKS");
    for (JsonTree member : view.objects("members")) {
      String state =
          !member.flag("known")
              ? "unknown"
              : member.flag("draining")
                  ? "draining"
                  : member.flag("settled") ? "settled" : "settling";
      explained("LIFE", "the id of a speaker's process; it changes with each restart");
      if (member.texts("usableLinks").contains(ServicePlan.ROUTED)) {
        explained(ServicePlan.ROUTED, "as a usable link: the node can reach a router");
      }
      table.row(
          member.text("node") + markIf(member.flag("self")),
          member.text("member"),
          state,
          String.join(" ", member.texts("usableLinks")));
    }
    section(table);
  }

  private void links(JsonTree status) {
    List<JsonTree> links = status.objects("links");
    boolean checked = links.stream().anyMatch(link -> !link.text("reaches").isEmpty());
    Table table = new Table("LINK", "STATE", "MAC", checked ? "REACHES" : "");
    for (JsonTree link : links) {
      table.row(link.text("name"), link(link), link.text("mac"), link.text("reaches"));
    }
    section(table);
  }

  private String link(JsonTree link) {
    if (link.flag("dead")) {
      return explained("dead", "the link has a carrier, but fails its check");
    }
    if (link.flag("usable")) {
      return "usable";
    }
    if (!link.flag("present")) {
      return explained("gone", "this host has no interface of that name");
    }
    if (!link.flag("up")) {
      return "down";
    }
    String obstacle = link.text("obstacle");
    return !obstacle.isEmpty() ? obstacle : link.flag("carrier") ? "not captured" : "no carrier";
  }

  private void ips(JsonTree status) {
    boolean managed = status.objects("ips").stream().anyMatch(StatusTable::isManaged);
    Table table =
        new Table(
            "IP",
            "SERVICE",
            "OWNER",
            "STATE",
            "FOR",
            "CANDIDATES",
            "EXCLUDED",
            managed ? "ADDRESS" : "");
    for (JsonTree ip : status.objects("ips")) {
      String state =
          ip.flag("answering")
              ? answering(ip)
              : !ip.text("silence").isEmpty()
                  ? ip.text("silence")
                  : ip.flag("owned")
                      ? "owned, silent"
                      : explained(
                          "elsewhere", "another node owns the IP; its status shows if it answers");
      JsonTree excluded = ip.object("excluded");
      List<String> reasons =
          excluded.names().stream().map(node -> node + ":" + excluded.text(node)).toList();
      table.row(
          ip.text("ip"),
          ip.text("service"),
          ip.text("owner") + markIf(ip.flag("owned")),
          state,
          age(ip.number("sinceMillis")),
          String.join(" ", ip.texts("candidates")),
          String.join(" ", reasons),
          managed ? address(ip) : "");
    }
    section(table);
  }

  private String answering(JsonTree ip) {
    return ip.texts("links").contains(ServicePlan.ROUTED)
        ? explained("routed", "this node owns the IP, and announces it to routers only")
        : "answering";
  }

  private static boolean isManaged(JsonTree ip) {
    return !List.of("", "none").contains(ip.text("address"));
  }

  private static String address(JsonTree ip) {
    List<String> links = ip.texts("addressOn");
    return ip.text("address")
        + (links.isEmpty() ? ", not here" : ", on " + String.join(" ", links));
  }

  private void failovers(JsonTree status) {
    Table table = new Table("FAILOVER", "FROM", "TO", "IPS", "AGO", "TOOK ms", "PHASES ms");
    for (JsonTree flight : status.objects("failovers").reversed()) {
      String phases =
          flight.objects("phases").stream()
              .map(phase -> phase.text("name") + " " + phase.text("millis"))
              .collect(Collectors.joining(", "));
      table.row(
          flight.text("cause"),
          flight.text("from"),
          flight.text("to"),
          flight.text("ipCount"),
          age(flight.number("agoMillis")),
          flight.text("totalMillis"),
          phases);
    }
    section(table);
  }

  private void config(JsonTree config) {
    out.println();
    line("config", config.text("file") + ", in force since " + config.text("loadedAt"));
  }

  private void section(Table table) {
    if (!table.isEmpty()) {
      out.println();
      table.print(out);
    }
  }

  private void line(String name, String value) {
    out.println(String.format(Locale.ROOT, "%-10s %s", name, Table.shown(value)));
  }

  /** A duration in the two largest units that matter. */
  public static String age(double millis) {
    if (millis < SECOND_MILLIS) {
      return Math.round(millis) + " ms";
    }
    if (millis < MINUTE_MILLIS) {
      return String.format(Locale.ROOT, "%.1f s", millis / SECOND_MILLIS);
    }
    long whole = (long) millis;
    if (whole < HOUR_MILLIS) {
      return whole / MINUTE_MILLIS + " min " + whole % MINUTE_MILLIS / SECOND_MILLIS + " s";
    }
    if (whole < DAY_MILLIS) {
      return whole / HOUR_MILLIS + " h " + whole % HOUR_MILLIS / MINUTE_MILLIS + " min";
    }
    return whole / DAY_MILLIS + " d " + whole % DAY_MILLIS / HOUR_MILLIS + " h";
  }
}
