package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import dev.starling.migrate.keepalived.ImportReport.Kind;
import dev.starling.migrate.keepalived.Instance.Vip;
import dev.starling.migrate.keepalived.KeepalivedService.Member;
import dev.starling.settings.config.health.HealthSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes {@code balance} for the virtual servers of a service. The setting covers all of the
 * service's IPs, so either all of its virtual servers are converted or none.
 */
final class BalanceWriter {
  private static final String BY_HAND =
      "make them equal and import again, or write balance by hand";

  /**
   * What a service gets.
   *
   * @param lines the setting, relative to the service's keys
   * @param checks further lines under {@code checks}
   */
  record Result(List<String> lines, List<String> checks) {
    static final Result NONE = new Result(List.of(), List.of());
  }

  /**
   * What the service has without its virtual servers.
   *
   * @param conflict its setting that rules balance out, or null
   */
  record Base(@Nullable String conflict, int checks) {}

  private record Block(KeepalivedHost host, Directive root, Directive server, ServiceIp ip) {}

  private final KeepalivedCluster cluster;
  private final ImportReport report;
  private final Map<ServiceIp, List<Block>> blocks = new HashMap<>();

  BalanceWriter(KeepalivedCluster cluster, List<HostFile> files, ImportReport report) {
    this.cluster = cluster;
    this.report = report;
    for (HostFile file : files) {
      file.virtualServers().forEach(server -> add(file.host(), file.root(), server));
    }
  }

  private void add(KeepalivedHost host, Directive root, Directive server) {
    ServiceIp ip = ServiceIp.parse(server.value());
    if (ip != null) {
      blocks.computeIfAbsent(ip, _ -> new ArrayList<>()).add(new Block(host, root, server, ip));
    } else if (server.value().matches("fwmark|group")) {
      report.kept(
          server,
          "balance selects packets by IP and port, not by a "
              + server.value()
              + "; write a virtual_server for each IP and port and import again, or "
              + Unconvertible.KEEP);
    }
  }

  Result write(KeepalivedService service, Base base) {
    List<Block> own =
        service.vips().stream()
            .map(Vip::ip)
            .filter(Objects::nonNull)
            .distinct()
            .flatMap(ip -> blocks.getOrDefault(ip, List.of()).stream())
            .toList();
    if (own.isEmpty()) {
      return Result.NONE;
    }
    // The notes on a conversion count only if it succeeds.
    ImportReport notes = new ImportReport();
    try {
      Result result = convert(service, base, own, notes);
      report.addAll(notes);
      own.forEach(block -> block.server.markReplaced());
      return result;
    } catch (Unconvertible e) {
      report.kept(e.line(), String.valueOf(e.getMessage()));
      for (Block block : own) {
        block.server.markRead();
        reportServingHosts(block);
        if (!block.server.place().equals(e.line().place())) {
          report.kept(block.server, "the service gets no balance, because of " + e.line().place());
        }
      }
      return Result.NONE;
    }
  }

  private void reportServingHosts(Block block) {
    for (Directive real : block.server.peek("real_server")) {
      ServiceIp address = ServiceIp.parse(real.value());
      KeepalivedHost host = address == null ? null : cluster.hostAt(address);
      boolean direct =
          Stream.of(block.server, real)
              .flatMap(scope -> scope.peek("lb_kind|lvs_method").stream())
              .anyMatch(method -> method.value().matches("DR|TUN"));
      if (direct && host != null && host.number() != block.host.number()) {
        report.kept(
            real,
            "this host also serves as a standby, so leave the IP on its lo; set address:"
                + " none if all hosts always have it there");
      }
    }
  }

  private Result convert(KeepalivedService service, Base base, List<Block> own, ImportReport notes)
      throws Unconvertible {
    List<VirtualServer> servers = new ArrayList<>();
    Map<Integer, Set<List<Object>>> byHost = new HashMap<>();
    service.members().forEach(member -> byHost.put(member.host().number(), new HashSet<>()));
    for (Block block : own) {
      VirtualServer server =
          new VirtualServerReader(block.host, block.root, cluster, notes)
              .read(block.server, block.ip);
      servers.add(server);
      byHost
          .computeIfAbsent(block.host.number(), _ -> new HashSet<>())
          .add(List.of(server.ip(), server.portText(), server.byClient(), server.checks()));
    }
    Directive first = servers.getFirst().block();
    if (new HashSet<>(byHost.values()).size() > 1) {
      throw new Unconvertible(first, "the hosts' files differ in these virtual servers", BY_HAND);
    }
    requireAlike(service, servers);
    if (base.conflict != null) {
      throw new Unconvertible(
          first,
          "the service has " + base.conflict + ", which rules balance out",
          "if it can do without, remove that and write balance by hand; otherwise "
              + Unconvertible.KEEP);
    }
    Set<List<String>> checks = new LinkedHashSet<>();
    servers.forEach(server -> checks.addAll(server.checks()));
    if (base.checks + checks.size() > HealthSettings.CHECKS_MAX) {
      throw new Unconvertible(
          first,
          "the service would have more than " + HealthSettings.CHECKS_MAX + " checks",
          "remove some and import again");
    }
    List<String> lines = setting(service, servers, notes);
    describe(service, base, servers, notes);
    return new Result(lines, ChecksWriter.elements(checks));
  }

  private static void requireAlike(KeepalivedService service, List<VirtualServer> servers)
      throws Unconvertible {
    VirtualServer first = servers.getFirst();
    Map<ServiceIp, Set<String>> ports = new HashMap<>();
    for (VirtualServer server : servers) {
      if (!server.weights().equals(first.weights())) {
        throw new Unconvertible(
            server.block(),
            "its real servers or weights differ from those of "
                + first.block().place()
                + ", but a service has one set of weights",
            BY_HAND);
      }
      ports.computeIfAbsent(server.ip(), _ -> new HashSet<>()).add(server.portText());
    }
    for (Vip vip : service.vips()) {
      if (!Objects.equals(ports.get(vip.ip()), ports.get(first.ip()))) {
        throw new Unconvertible(
            first.block(),
            "the virtual address at "
                + vip.entry().place()
                + " has other virtual servers or none, but balance covers all IPs of a service",
            "give that address a vrrp_instance of its own, or the same ports, and import again");
      }
    }
  }

  private List<String> setting(
      KeepalivedService service, List<VirtualServer> servers, ImportReport notes)
      throws Unconvertible {
    List<String> lines = new ArrayList<>();
    if (servers.stream().anyMatch(VirtualServer::byClient)) {
      lines.add("  hash: client");
    }
    if (servers.stream().noneMatch(server -> server.port() == 0)) {
      String ports = Text.list(servers.stream().map(VirtualServer::portText).distinct().toList());
      String fault = Validator.faultOf("balance", "{ports: " + ports + "}");
      if (fault != null) {
        throw new Unconvertible(
            servers.getFirst().block(),
            "balance.ports would have " + fault + ", which is too many",
            "write balance: true by hand, which covers all ports");
      }
      lines.add("  ports: " + ports);
    }
    List<String> weights = weights(service, servers.getFirst(), notes);
    if (!weights.isEmpty()) {
      lines.add("  weights: {" + String.join(", ", weights) + "}");
    }
    lines.addFirst(lines.isEmpty() ? "balance: true" : "balance:");
    return lines;
  }

  /** Returns the entries of {@code weights}; none if all hosts have 1. */
  private List<String> weights(KeepalivedService service, VirtualServer server, ImportReport notes)
      throws Unconvertible {
    Set<Integer> members =
        service.members().stream()
            .map(Member::host)
            .map(KeepalivedHost::number)
            .collect(Collectors.toSet());
    List<String> entries = new ArrayList<>();
    boolean even = true;
    for (KeepalivedHost host : cluster.hosts()) {
      int weight = server.weights().getOrDefault(host.number(), 0);
      if (members.contains(host.number()) || !host.hasFile()) {
        // Without the space, YAML reads the colon as a part of an alias.
        entries.add(host.reference() + (host.name() == null ? " : " : ": ") + weight);
        even &= weight == 1;
        if (weight == 0) {
          notes.changed(
              server.block(), "a host with the weight 0 now gets flows if no other host can serve");
        }
      } else if (weight > 0) {
        throw new Unconvertible(
            server.block(),
            "a real server is a host without this vrrp_instance, but only a host that may own the"
                + " IP serves it",
            "add the instance to that host's file and import again");
      }
    }
    return even ? List.of() : entries;
  }

  private static void describe(
      KeepalivedService service, Base base, List<VirtualServer> servers, ImportReport notes) {
    boolean byClient = servers.stream().anyMatch(VirtualServer::byClient);
    boolean alike = servers.stream().map(VirtualServer::checks).distinct().count() == 1;
    boolean scripts = service.instances().stream().anyMatch(it -> !it.notifications().isEmpty());
    for (VirtualServer server : servers) {
      List<String> texts = new ArrayList<>();
      texts.add(
          "it became balance, and the speaker adds the IP to each host; remove the IP from lo, and"
              + " the firewall rules for IPVS"
              + (scripts ? ", also in the notify scripts" : ""));
      if (!server.checks().isEmpty()) {
        texts.add("each host now checks itself, and a failure also moves the IP from its owner");
      }
      if (!alike || base.checks > 0) {
        texts.add("any failing check of the service now keeps new flows of all ports from a host");
      }
      if (byClient && !server.byClient()) {
        texts.add("it now has hash: client, because another port of the service needs that");
      }
      if (server.port() == 0) {
        texts.add("without a port, balance covers all ports of both TCP and UDP");
      }
      texts.forEach(text -> notes.add(Kind.CHANGED, server.block(), text));
    }
  }
}
