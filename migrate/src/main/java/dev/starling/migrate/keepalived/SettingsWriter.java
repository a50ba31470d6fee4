package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import dev.starling.migrate.keepalived.ImportReport.Kind;
import dev.starling.migrate.keepalived.Instance.Vip;
import dev.starling.migrate.keepalived.KeepalivedService.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Writes one settings file for all hosts. */
final class SettingsWriter {
  private static final long FAILBACK_MAX = Duration.ofDays(30).toMillis();
  private static final int NAME_LENGTH = 24;
  private static final int MANAGED_IPS_MAX = 1_000;

  /** A service up to its checks. The rest depends on whether any virtual server needs IPVS. */
  private record Draft(
      KeepalivedService service,
      List<String> lines,
      List<String> checks,
      boolean demotes,
      boolean excludes) {}

  private final KeepalivedCluster cluster;
  private final List<HostFile> files;
  private final List<KeepalivedService> services;
  private final OwnServers ownServers;
  private final ImportReport report;
  private final RoutesWriter routes;
  private final BalanceWriter balance;
  private final Patience patience;
  private final List<KeepalivedHost> withoutFile;
  private final StringBuilder out = new StringBuilder();
  private final Set<String> names = new HashSet<>();
  private int unknownIps;
  private int managedIps;

  SettingsWriter(
      KeepalivedCluster cluster,
      List<HostFile> files,
      List<KeepalivedService> services,
      ImportReport report) {
    this.files = files;
    this.services = services;
    this.cluster = cluster;
    this.report = report;
    this.routes = new RoutesWriter(report);
    this.ownServers = new OwnServers(cluster, files, services, report);
    this.balance = new BalanceWriter(cluster, files, report);
    this.patience = new Patience(files, report);
    this.withoutFile = cluster.hosts().stream().filter(host -> !host.hasFile()).toList();
  }

  String write() {
    out.append(
        """
        # Converted by 'starling import keepalived'. The same file serves all hosts.
        # Replace each FILL-IN value with its angle brackets, then run 'starling check'.

        # Make the key once with 'starling keygen', and copy it to all hosts.
        keyFile: key

        # Each name is what 'hostname' prints on that host, and each address is the host's own.
        """);
    if (!cluster.candidates().isEmpty()) {
      out.append("# unicast_peer also names ").append(cluster.candidates()).append(".\n");
    }
    out.append("peers:\n");
    cluster.hosts().forEach(this::peer);
    List<Draft> drafts = services.stream().map(this::draft).toList();
    List<HostFile> directors = files.stream().filter(it -> Remainder.serves(it, services)).toList();
    if (!directors.isEmpty()) {
      out.append("\n# IPVS would pass the probes on to the real servers.\nserviceProbes: false\n");
    }
    out.append("\nservices:");
    drafts.forEach(draft -> service(draft, directors));
    return out.toString();
  }

  /** A name that the settings accept and that is not in {@code used} yet. */
  static String unusedName(String wanted, String fallback, Set<String> used) {
    String plain = Text.printable(wanted).replaceAll("[^\\p{L}\\p{N}_. -]+", "").strip();
    boolean fits = plain.length() <= 4 * NAME_LENGTH && plain.chars().allMatch(c -> c < 128);
    int most = Math.min(plain.codePointCount(0, plain.length()), NAME_LENGTH);
    String cut = fits ? plain : plain.substring(0, plain.offsetByCodePoints(0, most)).strip();
    String base = cut.isEmpty() || Text.isTemplate(cut) ? fallback : cut;
    String name = base;
    for (int n = 2; !used.add(name); n++) {
      name = base + "-" + n;
    }
    return name;
  }

  private void peer(KeepalivedHost host) {
    ServiceIp address = cluster.addressOf(host);
    out.append("  # ").append(Text.printable(host.origin())).append('\n');
    out.append("  - name: ").append(host.definition()).append('\n');
    out.append("    address: ")
        .append(
            address == null
                ? Text.placeholder("address-of-host-" + host.number())
                : Text.yaml(address.text()))
        .append('\n');
  }

  private Draft draft(KeepalivedService service) {
    List<String> lines = new ArrayList<>();
    Set<String> links = linksOf(service.vips());
    String address = addresses(service, links, lines);
    placement(service, lines);
    OwnServers.Result own = ownServers.of(service);
    if (own.stops()) {
      lines.add("failback: never  # a stopped keepalived did not take the IPs back");
    } else {
      failback(service, lines);
    }
    ChecksWriter checks = new ChecksWriter(service, withoutFile.isEmpty(), report);
    List<String> elements = new ArrayList<>(checks.lines(links));
    elements.addAll(ChecksWriter.elements(own.checks()));
    boolean testsOwner = checks.testsOwner() || own.has("when: owner");
    List<String> failback = lines.stream().filter(it -> it.startsWith("failback:")).toList();
    boolean permanent =
        failback.isEmpty() ? testsOwner : failback.getFirst().startsWith("failback: never");
    lines.addAll(patience.lines(service, permanent));
    String conflict = address.equals("link") ? "address: link" : testsOwner ? "when: owner" : null;
    var balanced =
        balance.write(
            service, new BalanceWriter.Base(conflict, checks.count() + own.checks().size()));
    lines.addAll(balanced.lines());
    elements.addAll(balanced.checks());
    return new Draft(
        service,
        lines,
        elements,
        checks.demotes() || !balanced.checks().isEmpty() || own.has("onFailure: demote"),
        checks.excludes() || own.has("onFailure: exclude"));
  }

  /** Every service follows keepalived, because one may be the real servers' gateway. */
  private List<String> keepalivedCheck(KeepalivedService service, List<HostFile> directors) {
    List<Integer> hosts = service.members().stream().map(it -> it.host().number()).toList();
    List<HostFile> own =
        directors.stream().filter(it -> hosts.contains(it.host().number())).toList();
    if (own.size() == hosts.size()) {
      note(Kind.CHANGED, service, "a check now moves its IPs from a host whose keepalived stops");
      return ChecksWriter.elements(List.of(Remainder.check(own.getFirst())));
    }
    if (!own.isEmpty()) {
      note(
          Kind.MISSING,
          service,
          "only some hosts keep a virtual server, so a stop of keepalived moves no IP;"
              + " give it to all and import again");
    }
    return List.of();
  }

  private void service(Draft draft, List<HostFile> directors) {
    KeepalivedService service = draft.service;
    Instance lead = service.lead();
    String name =
        unusedName(Objects.requireNonNullElse(lead.group(), lead.name()), "service", names);
    List<String> lines = draft.lines;
    boolean followsKeepalived = draft.checks.addAll(keepalivedCheck(service, directors));
    lines.addAll(ChecksWriter.section(draft.checks));
    boolean balanced = lines.stream().anyMatch(line -> line.startsWith("balance:"));
    lines.addAll(
        new HooksWriter(
                service, draft.demotes || followsKeepalived, draft.excludes, balanced, report)
            .lines(new MailWriter(files, report).command(service)));
    String origin =
        service.members().getFirst().instances().stream()
            .map(instance -> instance.name() + " (" + instance.block().place() + ")")
            .collect(Collectors.joining(", "));
    out.append("\n  # vrrp_instance ").append(Text.printable(origin)).append('\n');
    out.append("  - name: ").append(Text.yaml(name)).append('\n');
    lines.forEach(line -> out.append("    ").append(line).append('\n'));
  }

  /** Adds the lines about the IPs, and returns the value of {@code address}. */
  private String addresses(KeepalivedService service, Set<String> links, List<String> lines) {
    List<List<Vip>> ips = ips(service);
    boolean ownCards = ips.stream().map(SettingsWriter::linksOf).distinct().count() > 1;
    String address = address(service, ips.size(), ownCards);
    List<String> items = new ArrayList<>();
    for (List<Vip> same : ips) {
      String ip = ip(same, address.equals("link"));
      List<String> cards = List.copyOf(linksOf(same));
      items.add(
          ownCards && !cards.isEmpty()
              ? "{ip: " + ip + ", interfaces: " + Text.yaml(cards) + "}"
              : ip);
      if (cards.size() > 1) {
        note(Kind.CHANGED, service, "the owner answers for an IP on all of " + cards + " it has");
      }
    }
    if (ownCards) {
      lines.add("ips:");
      items.forEach(item -> lines.add("  - " + item));
    } else {
      lines.add("ips: " + Text.list(items));
    }
    if (ips.size() > 1) {
      lines.add("together: true");
    }
    if (!ownCards && !links.isEmpty()) {
      lines.add("interfaces: " + Text.yaml(List.copyOf(links)));
    }
    lines.add("address: " + address);
    lines.addAll(routes.lines(service, !address.equals("none")));
    return address;
  }

  private String ip(List<Vip> same, boolean withPrefix) {
    Vip vip = same.getFirst();
    ServiceIp ip = vip.ip();
    if (ip != null && !withPrefix) {
      return Text.yaml(ip.text());
    }
    if (ip != null) {
      String text = Text.yaml(ip.text() + vip.prefix());
      if (vip.prefix().matches("(/[1-9][0-9]*)?")
          && Validator.faultOf("ips", text) == null
          && same.stream().allMatch(other -> other.prefix().equals(vip.prefix()))) {
        return text;
      }
      report.missing(vip.entry(), "its prefix is unusable or differs by host; fill in the IP");
    }
    return Text.placeholder("ip-" + ++unknownIps + (withPrefix ? "-with-prefix" : ""));
  }

  /** Returns the lines of all hosts for each IP. */
  private List<List<Vip>> ips(KeepalivedService service) {
    Map<String, List<Vip>> ips = new LinkedHashMap<>();
    Set<Set<String>> byHost = new HashSet<>();
    for (Member member : service.members()) {
      Set<String> own = new HashSet<>();
      for (Vip vip : member.vips()) {
        ServiceIp ip = vip.ip();
        String key = ip == null ? vip.entry().keyword() : ip.text();
        own.add(key);
        ips.computeIfAbsent(key, _ -> new ArrayList<>()).add(vip);
      }
      byHost.add(own);
      if (member.instances().size() > 1
          && member.instances().stream().anyMatch(instance -> instance.group() == null)) {
        note(Kind.CHANGED, service, "instances with a common IP or name became one service");
      }
    }
    if (byHost.size() > 1) {
      note(Kind.CHANGED, service, "its addresses differ between the hosts; the service has all");
    }
    return List.copyOf(ips.values());
  }

  /** Returns the setting {@code address}: the IPs are on a card only where something needs that. */
  private String address(KeepalivedService service, int count, boolean ownCards) {
    if (managedIps + count > MANAGED_IPS_MAX) {
      note(
          Kind.CHANGED,
          service,
          "Starling puts at most "
              + MANAGED_IPS_MAX
              + " IPs on a host; add a local route for these on each");
      return "none";
    }
    managedIps += count;
    Map<Directive, String> reasons = reasonsForCard(service);
    if (ownCards) {
      reasons.put(service.lead().block(), "its IPs are on different cards, as on a gateway");
    }
    reasons.forEach(
        (line, reason) ->
            report.changed(
                line,
                reason
                    + ", so address: link puts the IPs on the card; see docs/guides/gateways.md"));
    if (!reasons.isEmpty()) {
      return "link";
    }
    for (Member member : service.members()) {
      ServiceIp host = cluster.addressOf(member.host());
      for (Vip vip : member.vips()) {
        ServiceIp ip = vip.ip();
        if (!vip.prefix().isEmpty()
            && (host == null || ip == null || ip.isIpv6() != host.isIpv6())) {
          report.add(
              Kind.CHANGED,
              vip.entry().place(),
              "the IP is on lo without its prefix; if a host has no address of its own in that"
                  + " subnet, add the prefix and set address: link");
        }
      }
    }
    return "owner";
  }

  private Map<Directive, String> reasonsForCard(KeepalivedService service) {
    Map<Directive, String> reasons = new LinkedHashMap<>();
    for (Member member : service.members()) {
      ServiceIp host = cluster.addressOf(member.host());
      for (Vip vip : member.vips()) {
        ServiceIp ip = vip.ip();
        if (ip != null && ip.isIpv6() && ip.address().isLinkLocalAddress()) {
          reasons.put(vip.entry(), "it is link-local");
        } else if (host != null && vip.excludes(host)) {
          reasons.put(vip.entry(), "the host's address is outside its prefix");
        }
      }
    }
    for (Instance instance : service.instances()) {
      if (InstanceReader.has(instance.block(), "virtual_routes")) {
        reasons.put(instance.block(), "its routes may need the prefix");
      }
    }
    Set<String> links = linksOf(service.vips());
    service
        .scripts()
        .forEach(
            (line, text) -> {
              if (text.needsIpOn(links)) {
                reasons.put(line, "its script looks for an address on a card");
              }
            });
    return reasons;
  }

  private static Set<String> linksOf(List<Vip> vips) {
    Set<String> links = new LinkedHashSet<>();
    vips.stream().map(Vip::link).filter(Objects::nonNull).forEach(links::add);
    return links;
  }

  private void placement(KeepalivedService service, List<String> lines) {
    List<Member> ranked = service.ranked();
    List<String> order = new ArrayList<>(ranked.stream().map(m -> m.host().reference()).toList());
    String priorities =
        ranked.stream().map(m -> String.valueOf(m.priority(0))).collect(Collectors.joining(", "));
    String comment = "priority " + priorities;
    if (!withoutFile.isEmpty()) {
      boolean first = ranked.getFirst().lead().master();
      order.addAll(
          first ? order.size() : 0, withoutFile.stream().map(KeepalivedHost::reference).toList());
      comment = "a guess from state " + (first ? "MASTER" : "BACKUP");
      note(
          Kind.CHANGED,
          service,
          "some host's file is missing, so prefer is a guess; give all files");
    }
    if (order.size() < cluster.hosts().size()) {
      lines.add("nodes: " + Text.list(order));
      note(Kind.CHANGED, service, "some hosts' files lack it, so nodes keeps its IPs from them");
    }
    lines.add("prefer: " + Text.list(order) + "  # " + comment);
    for (int i = 1; i < ranked.size(); i++) {
      List<Instance> better = ranked.get(i - 1).instances();
      List<Instance> worse = ranked.get(i).instances();
      if (IntStream.range(1, Math.min(better.size(), worse.size()))
          .anyMatch(k -> better.get(k).priority() < worse.get(k).priority())) {
        note(
            Kind.CHANGED,
            service,
            "the group's instances prefer different hosts; the first counts");
      }
    }
  }

  private void failback(KeepalivedService service, List<String> lines) {
    List<Member> ranked = service.ranked();
    long distinct = ranked.stream().map(member -> member.priority(0)).distinct().count();
    if (distinct == 1 && ranked.size() > 1 && withoutFile.isEmpty()) {
      lines.add("failback: never  # equal priorities do not preempt");
      return;
    }
    if (distinct < ranked.size()) {
      note(Kind.CHANGED, service, "hosts of equal priority are now in the order of prefer");
    }
    long failback = ranked.getFirst().lead().failback();
    // The last host preempts no other, so its setting has no say.
    if (ranked.subList(0, Math.max(1, ranked.size() - 1)).stream()
        .flatMap(member -> member.instances().stream())
        .anyMatch(instance -> instance.failback() != failback)) {
      note(Kind.CHANGED, service, "preemption differs; the preferred host's sets failback for all");
    } else if (failback == 0 && ranked.getLast().lead().failback() != 0) {
      report.missing(
          ranked.getLast().lead().block().all("nopreempt", "preempt_delay").getLast(),
          "only the host of the lowest priority has it, and the others preempt at once; set"
              + " failback if you want it");
    }
    if (failback > FAILBACK_MAX) {
      lines.add("failback: never");
    } else if (failback > 0) {
      lines.add("failback: " + Text.duration(failback));
    }
  }

  private void note(Kind kind, KeepalivedService service, String text) {
    service.members().forEach(member -> report.add(kind, member.lead().block(), text));
  }
}
