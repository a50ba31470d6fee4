package dev.starling.speaker.keepalived;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.keepalived.Instance.Vip;
import dev.starling.speaker.keepalived.Report.Kind;
import dev.starling.speaker.keepalived.Service.Member;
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

  private final Cluster cluster;
  private final Report report;
  private final List<Host> withoutFile;
  private final StringBuilder out = new StringBuilder();
  private final Set<String> names = new HashSet<>();
  private int unknownIps;
  private int managedIps;

  SettingsWriter(Cluster cluster, Report report) {
    this.cluster = cluster;
    this.report = report;
    this.withoutFile = cluster.hosts().stream().filter(host -> !host.hasFile()).toList();
  }

  String write(List<Service> services) {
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
    out.append("\nservices:");
    services.forEach(this::service);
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

  private void peer(Host host) {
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

  private void service(Service service) {
    Instance lead = service.lead();
    String name =
        unusedName(Objects.requireNonNullElse(lead.group(), lead.name()), "service", names);
    List<String> lines = new ArrayList<>();
    Set<String> ips = ips(service);
    String address = address(service, ips);
    lines.add("ips: " + Text.list(ips));
    if (ips.size() > 1) {
      lines.add("together: true");
    }
    Set<String> links = links(service);
    if (!links.isEmpty()) {
      lines.add("interfaces: " + Text.yaml(List.copyOf(links)));
    }
    lines.add("address: " + address);
    placement(service, lines);
    failback(service, lines);
    ChecksWriter checks = new ChecksWriter(service, withoutFile.isEmpty(), report);
    lines.addAll(checks.lines(links));
    lines.addAll(new HooksWriter(service, checks.demotes(), checks.excludes(), report).lines());
    String origin =
        service.members().getFirst().instances().stream()
            .map(instance -> instance.name() + " (" + instance.block().place() + ")")
            .collect(Collectors.joining(", "));
    out.append("\n  # vrrp_instance ").append(Text.printable(origin)).append('\n');
    out.append("  - name: ").append(Text.yaml(name)).append('\n');
    lines.forEach(line -> out.append("    ").append(line).append('\n'));
  }

  private Set<String> ips(Service service) {
    Map<String, String> ips = new LinkedHashMap<>();
    Set<Set<String>> byHost = new HashSet<>();
    for (Member member : service.members()) {
      Set<String> own = new HashSet<>();
      for (Vip vip : member.instances().stream().flatMap(i -> i.vips().stream()).toList()) {
        ServiceIp ip = vip.ip();
        String key = ip == null ? vip.entry().keyword() : ip.text();
        own.add(key);
        ServiceIp host = cluster.addressOf(member.host());
        if (host != null && vip.excludes(host)) {
          report.changed(
              vip.entry(),
              "Starling adds no route for the prefix; give each host an address or a route in it");
        }
        ips.computeIfAbsent(
            key, _ -> ip == null ? Text.placeholder("ip-" + ++unknownIps) : Text.yaml(ip.text()));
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
    return new LinkedHashSet<>(ips.values());
  }

  /** Returns the setting {@code address}, and removes from {@code ips} those that it rules out. */
  private String address(Service service, Set<String> ips) {
    Map<Directive, String> linkLocal = new LinkedHashMap<>();
    for (Vip vip : service.vips()) {
      ServiceIp ip = vip.ip();
      if (ip != null && ip.isIpv6() && ip.address().isLinkLocalAddress()) {
        linkLocal.put(vip.entry(), Text.yaml(ip.text()));
      }
    }
    if (new HashSet<>(linkLocal.values()).size() == ips.size()) {
      note(Kind.CHANGED, service, "Starling answers for link-local IPs, but puts none on a host");
      return "none";
    }
    linkLocal.forEach(
        (entry, ip) -> {
          ips.remove(ip);
          report.missing(
              entry,
              "Starling puts no link-local IP on a host; if clients route through it, give it a"
                  + " service with address: none and the same prefer");
        });
    if (managedIps + ips.size() > MANAGED_IPS_MAX) {
      note(
          Kind.CHANGED,
          service,
          "Starling puts at most "
              + MANAGED_IPS_MAX
              + " IPs on a host; add a local route for these on each");
      return "none";
    }
    managedIps += ips.size();
    return "owner";
  }

  private Set<String> links(Service service) {
    Set<String> links = new LinkedHashSet<>();
    service.vips().stream().map(Vip::link).filter(Objects::nonNull).forEach(links::add);
    if (links.size() > 1) {
      note(
          Kind.CHANGED,
          service,
          "the owner answers for each IP on all of "
              + links
              + " that it has; if these are"
              + " different networks, make a service for each unless the IPs must move together");
    }
    return links;
  }

  private void placement(Service service, List<String> lines) {
    List<Member> ranked = service.ranked();
    List<String> order = new ArrayList<>(ranked.stream().map(m -> m.host().reference()).toList());
    String priorities =
        ranked.stream().map(m -> String.valueOf(m.priority(0))).collect(Collectors.joining(", "));
    String comment = "priority " + priorities;
    if (!withoutFile.isEmpty()) {
      boolean first = ranked.getFirst().lead().master();
      order.addAll(first ? order.size() : 0, withoutFile.stream().map(Host::reference).toList());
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

  private void failback(Service service, List<String> lines) {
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

  private void note(Kind kind, Service service, String text) {
    service.members().forEach(member -> report.add(kind, member.lead().block(), text));
  }
}
