package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import dev.starling.migrate.keepalived.Instance.Notification;
import dev.starling.migrate.keepalived.Instance.Peer;
import dev.starling.migrate.keepalived.Instance.Vip;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the instances and sync groups of one host. */
final class InstanceReader {
  private static final int ADDRESS_OWNER = 255;
  private static final List<String> STATES = List.of("MASTER", "BACKUP", "FAULT", "STOP");

  private final Directive root;
  private final Includes files;
  private final Map<String, String> unknownLinks;
  private final Map<List<String>, Optional<String>> faults = new HashMap<>();
  private final ImportReport report;
  private final TrackerReader trackers;
  private final Map<String, Directive> groupOfInstance = new HashMap<>();
  private final Set<Directive> groupsRead = new HashSet<>();
  private final @Nullable String defaultUser;
  private boolean strict;

  /** {@code unknownLinks} collects a placeholder for each unusable interface name of all hosts. */
  InstanceReader(
      Directive root, Includes files, Map<String, String> unknownLinks, ImportReport report) {
    this.files = files;
    this.unknownLinks = unknownLinks;
    this.root = root;
    this.report = report;
    for (Directive global : root.all("global_defs")) {
      strict |= has(global, "vrrp_strict");
    }
    this.defaultUser = scriptUser(root, report);
    this.trackers = new TrackerReader(root, defaultUser, this::link, report);
  }

  /** Returns the user of a script that names none, as {@link Script#user} does. */
  static @Nullable String scriptUser(Directive root, ImportReport report) {
    String name = null;
    for (Directive global : root.all("global_defs")) {
      Directive user = global.last(report, "script_user");
      if (user != null) {
        name = Script.user(user.arguments(), user, report);
      }
    }
    return name;
  }

  List<Instance> read() {
    List<Directive> blocks = root.all("vrrp_instance");
    Set<String> names = blocks.stream().map(Directive::value).collect(Collectors.toSet());
    for (Directive group : root.all("vrrp_sync_group")) {
      for (Directive entry : group.entries("group")) {
        for (String name : entry.words()) {
          if (!names.contains(name) || groupOfInstance.putIfAbsent(name, group) != null) {
            report.missing(
                entry, Text.shown(name) + " is not an instance, or is in two groups; correct it");
          }
        }
      }
    }
    return blocks.stream().map(this::instance).toList();
  }

  private Instance instance(Directive block) {
    Directive group = groupOfInstance.get(block.value());
    int priority = block.integer(report, "priority", 1, ADDRESS_OWNER, 100);
    boolean master = isMaster(block, priority);
    List<Tracker> tracked = obeyed(trackers.read(block), group, priority);
    List<Notification> notifications = notifications(block, "INSTANCE", priority);
    if (group != null && groupsRead.add(group)) {
      tracked.addAll(trackers.read(group));
      notifications.addAll(notifications(group, "GROUP", 0));
    }
    Directive source = block.single(report, "unicast_src_ip", "mcast_src_ip");
    Directive given = block.single(report, "interface");
    String link = given == null ? null : card(given, given.value(), null);
    List<Vip> vips = vips(block, link);
    tracked.addAll(routeLinks(block, link, vips));
    return new Instance(
        block,
        block.children().stream()
            .filter(child -> child.keyword().equals("virtual_router_id"))
            .map(Directive::value)
            .reduce("", (_, last) -> last),
        group == null ? null : group.value(),
        priority,
        master,
        failback(block, master || priority == ADDRESS_OWNER),
        vips,
        source == null ? null : hostAddress(source, source.value()),
        block.entries("unicast_peer").stream().map(this::peer).toList(),
        tracked,
        notifications,
        has(block, "dont_track_primary") ? null : link,
        scripts(tracked, notifications));
  }

  /** keepalived also gives up the IPs when the interface of a virtual route goes down. */
  private List<Tracker> routeLinks(Directive block, @Nullable String own, List<Vip> vips) {
    List<Tracker> links = new ArrayList<>();
    for (Directive route : block.entries("virtual_routes")) {
      List<String> words = route.words();
      int at = Math.max(words.indexOf("dev"), words.indexOf("oif")) + 1;
      if (at > 0
          && at < words.size()
          && words.stream().noneMatch(word -> word.matches("no[_-]track|nexthop"))) {
        String name = link(route, words.get(at));
        if (!name.equals(own) && vips.stream().map(Vip::link).noneMatch(name::equals)) {
          links.add(TrackerReader.link(route, name));
        }
      }
    }
    return links;
  }

  private Map<Directive, ScriptText> scripts(List<Tracker> tracked, List<Notification> notified) {
    Map<Directive, ScriptText> texts = new LinkedHashMap<>();
    tracked.forEach(it -> texts.put(it.entry(), inspect(it.entry(), it.probe().script())));
    notified.forEach(it -> texts.put(it.directive(), inspect(it.directive(), it.script())));
    return texts;
  }

  private ScriptText inspect(Directive line, Script script) {
    ScriptText text = files.script(script, line.place());
    if (text.usesKeepalived()) {
      report.missing(
          line,
          "its script stops, starts or asks keepalived, which moves no IP of Starling; remove"
              + " that, and let a check exit with 1 where the IPs should move");
    }
    if (text.callsProvider()) {
      report.missing(
          line,
          "its script seems to call a provider's API; make it the routeCommand of a service with"
              + " announce: [provider], which retries it; see docs/guides/provider.md");
    }
    if (text.usesConntrackd()) {
      report.add(
          ImportReport.Kind.CHANGED,
          line.place(),
          "its script runs after the IPs have moved; compare your conntrackd with"
              + " docs/guides/gateways.md");
    }
    if (!text.complete()) {
      report.add(
          ImportReport.Kind.CHANGED,
          line.place(),
          "the script was not read, and may stop keepalived or look for the IP on a card; copy it"
              + " beside the host's file and import again");
    }
    return text;
  }

  private boolean isMaster(Directive block, int priority) {
    Directive state = block.single(report, "state");
    if (state != null && !STATES.subList(0, 2).contains(state.value())) {
      state.invalid(report, state.value(), "MASTER or BACKUP", "BACKUP");
    }
    return state == null ? priority == ADDRESS_OWNER : state.value().equals("MASTER");
  }

  private long failback(Directive block, boolean master) {
    List<Directive> preemption = block.all("preempt", "nopreempt");
    boolean never = !preemption.isEmpty() && preemption.getLast().keyword().equals("nopreempt");
    long delay = block.millis(report, "preempt_delay", 0);
    if (never && master) {
      report.missing(
          preemption.getLast(),
          "keepalived ignores it with state MASTER or priority 255; set failback: never if you"
              + " want it");
    }
    if (delay > 0 && (master || never || isStrict(block))) {
      report.missing(
          block.all("preempt_delay").getLast(),
          "keepalived ignores it with state MASTER, nopreempt or strict mode; set failback: "
              + Text.duration(delay)
              + " if you want it");
      delay = 0;
    }
    return never && !master ? Instance.NEVER : delay;
  }

  private boolean isStrict(Directive block) {
    return block.children().stream()
        .filter(child -> child.keyword().equals("strict_mode"))
        .map(child -> !child.value().matches("off|false|no"))
        .reduce(strict, (_, last) -> last);
  }

  /** keepalived drops weights where they would tear a sync group apart, or lower priority 255. */
  private List<Tracker> obeyed(List<Tracker> tracked, @Nullable Directive group, int priority) {
    boolean grouped =
        group != null && group.all("sync_group_tracking_weight", "global_tracking").isEmpty();
    List<Tracker> obeyed = new ArrayList<>();
    for (Tracker tracker : tracked) {
      if (tracker.weight() == 0 || !(grouped || priority == ADDRESS_OWNER)) {
        obeyed.add(tracker);
      } else if (grouped && tracker.isLink()) {
        report.changed(tracker.entry(), "keepalived ignores an interface's weight in a sync group");
        obeyed.add(tracker.unweighted());
      } else {
        report.missing(
            tracker.entry(),
            "keepalived ignores a weighted check in a member of a sync group and with priority"
                + " 255; add it to checks if you want it");
      }
    }
    return obeyed;
  }

  private List<Notification> notifications(Directive block, String type, int priority) {
    List<Notification> found = new ArrayList<>();
    for (String state : STATES) {
      notification(block, "notify_" + state.toLowerCase(Locale.ROOT), state, type, priority, found);
    }
    notification(block, "notify", null, type, priority, found);
    return found;
  }

  private void notification(
      Directive block,
      String keyword,
      @Nullable String state,
      String type,
      int priority,
      List<Notification> found) {
    List<Directive> given = block.all(keyword);
    if (given.isEmpty()) {
      return;
    }
    // Unlike other keywords, the first one counts.
    Directive first = given.getFirst();
    for (Directive later : given.subList(1, given.size())) {
      report.missing(later, "keepalived runs only the first one; call both from one script");
    }
    List<String> words = first.arguments();
    String user =
        words.size() > 1 ? Script.user(words.subList(1, words.size()), first, report) : defaultUser;
    Script script = Script.of(first, user, report);
    if (script != null) {
      found.add(new Notification(first, script, state, type, block.value(), priority));
    }
  }

  private List<Vip> vips(Directive block, @Nullable String link) {
    List<Vip> vips = new ArrayList<>();
    for (Directive entry : block.entries("virtual_ipaddress", "virtual_ipaddress_excluded")) {
      List<String> options = new ArrayList<>(entry.arguments());
      int dev = options.indexOf("dev");
      String device = link;
      if (dev >= 0 && dev + 1 < options.size()) {
        device = card(entry, options.get(dev + 1), link);
        options.subList(dev, dev + 2).clear();
      }
      if (!options.isEmpty()) {
        report.missing(
            entry,
            Text.shown(String.join(" ", options))
                + " has no equivalent; the owner has the plain address");
      }
      vips.add(new Vip(entry, serviceIp(entry), device));
    }
    return vips;
  }

  private @Nullable ServiceIp serviceIp(Directive entry) {
    String address = entry.keyword().replaceFirst("(?s)/.*", "");
    ServiceIp ip = ServiceIp.parse(address);
    String fault = faultOf("ips", address);
    if (fault == null && ip != null) {
      return ip;
    }
    report.missing(entry, (fault == null ? "it is not an IP address" : fault) + "; fill in the IP");
    return null;
  }

  /** No client's request arrives on lo, so an IP there is served on the {@code usual} link. */
  private @Nullable String card(Directive directive, String name, @Nullable String usual) {
    String link = link(directive, name);
    if (!link.equals("lo")) {
      return link;
    }
    report.changed(
        directive,
        "no client reaches lo, so the owner answers on "
            + (usual == null ? "the card of its address in peers" : usual)
            + "; set interfaces if the clients are elsewhere");
    return usual;
  }

  private String link(Directive directive, String name) {
    // An alias such as eth0:1 is a label of an address of eth0.
    String link = name.replaceFirst(":\\w+$", "");
    String fault = faultOf("interfaces", link);
    if (fault == null) {
      return link;
    }
    String placeholder =
        unknownLinks.computeIfAbsent(
            link, _ -> Text.placeholder("interface-" + (unknownLinks.size() + 1)));
    report.missing(directive, fault + "; fill in the interface for each " + placeholder);
    return placeholder;
  }

  private Peer peer(Directive entry) {
    if (!entry.arguments().isEmpty()) {
      report.missing(entry, "only the first address of a line counts, and no TTL is checked");
    }
    return new Peer(entry, hostAddress(entry, entry.keyword()));
  }

  private @Nullable ServiceIp hostAddress(Directive directive, String text) {
    ServiceIp ip = ServiceIp.parse(text.replaceFirst("/[0-9]+$", ""));
    if (ip == null
        || (ip.isIpv6() && ip.address().isLinkLocalAddress())
        || faultOf("ips", ip.text()) != null) {
      report.missing(
          directive, Text.shown(text) + " is not a usable speaker address; fill in peers");
      return null;
    }
    return ip;
  }

  /** Most instances repeat the same card and the same peers. */
  private @Nullable String faultOf(String key, String item) {
    return faults
        .computeIfAbsent(
            List.of(key, item),
            _ -> Optional.ofNullable(Validator.faultOf(key, Text.yaml(List.of(item)))))
        .orElse(null);
  }

  static boolean has(Directive block, String keyword) {
    return block.children().stream().anyMatch(child -> child.keyword().equals(keyword));
  }
}
