package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import dev.starling.migrate.keepalived.ImportReport.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the virtual servers that are only a health check: each host lists itself as the one real
 * server, and usually stops keepalived when that server fails.
 */
final class OwnServers {
  /**
   * What a service gets.
   *
   * @param checks the keys of each check
   * @param stops whether a failure stopped keepalived, so that the host did not return by itself
   */
  record Result(Set<List<String>> checks, boolean stops) {
    boolean has(String key) {
      return checks.stream().anyMatch(keys -> keys.contains(key));
    }
  }

  private record Own(
      HostFile file,
      Directive server,
      Directive real,
      ServiceIp address,
      Set<List<String>> checks,
      List<Directive> stoppers) {
    boolean onlyOnOwner() {
      return InstanceReader.has(server, "ha_suspend");
    }

    /** A stopped keepalived gave up the IPs of all instances. */
    boolean concerns(KeepalivedService service) {
      return service.members().stream().anyMatch(member -> isOn(member.host()))
          && (service.has(server.value()) || (!stoppers.isEmpty() && !onlyOnOwner()));
    }

    boolean isOn(KeepalivedHost host) {
      return file.host().number() == host.number();
    }
  }

  private final KeepalivedCluster cluster;
  private final List<KeepalivedService> services;
  private final ImportReport report;

  /** For each converted virtual server, its blocks in the hosts' files. */
  private final List<List<Own>> converted = new ArrayList<>();

  OwnServers(
      KeepalivedCluster cluster,
      List<HostFile> files,
      List<KeepalivedService> services,
      ImportReport report) {
    this.cluster = cluster;
    this.services = services;
    this.report = report;
    Map<String, Map<Directive, HostFile>> alike = new LinkedHashMap<>();
    for (HostFile file : files) {
      for (Directive server : file.virtualServers()) {
        boolean udp =
            server.peek("protocol").stream().anyMatch(it -> it.value().matches("(?i)udp"));
        alike.computeIfAbsent(server.text() + udp, _ -> new LinkedHashMap<>()).put(server, file);
      }
    }
    alike.values().forEach(this::convert);
  }

  private void convert(Map<Directive, HostFile> blocks) {
    // The notes on a conversion count only if it succeeds.
    ImportReport notes = new ImportReport();
    List<Own> all = new ArrayList<>();
    Set<ServiceIp> addresses = new HashSet<>();
    for (var block : blocks.entrySet()) {
      Own own = read(block.getValue(), block.getKey(), notes);
      if (own == null
          || services.stream().noneMatch(own::concerns)
          || !(addresses.add(own.address) || own.address.address().isLoopbackAddress())) {
        return;
      }
      all.add(own);
    }
    all.forEach(this::replace);
    report.addAll(notes);
    all.removeIf(own -> own.checks.isEmpty());
    converted.add(all);
  }

  /** Returns null if IPVS does more than to hand the packets to the host itself. */
  private @Nullable Own read(HostFile file, Directive server, ImportReport notes) {
    List<Directive> reals = server.peek("real_server");
    ServiceIp address = reals.size() == 1 ? ServiceIp.parse(reals.getFirst().value()) : null;
    if (address == null || ServiceIp.parse(server.value()) == null) {
      return null;
    }
    Directive real = reals.getFirst();
    List<Directive> stoppers = file.stoppers(server);
    try {
      int port = VirtualServerReader.port(server);
      if (!isOwn(file, address, stoppers)
          || !List.of(0, port).contains(VirtualServerReader.port(real))
          || InstanceReader.has(server, "sorry_server")
          || real.peek("uthreshold").stream().anyMatch(limit -> !limit.value().equals("0"))) {
        return null;
      }
      var checks = new RealServerChecks(InstanceReader.scriptUser(file.root(), notes), notes);
      return new Own(file, server, real, address, checks.of(server, real, address, port), stoppers);
    } catch (Unconvertible _) {
      // BalanceWriter fails too, and reports why the server stays.
      return null;
    }
  }

  /**
   * With multicast VRRP no file names its host's address, and only the script suggests it. The
   * guess goes into {@code peers}, so a speaker does not start with a wrong one.
   */
  private boolean isOwn(HostFile file, ServiceIp address, List<Directive> stoppers) {
    KeepalivedHost known =
        address.address().isLoopbackAddress() ? file.host() : cluster.hostAt(address);
    if (known != null) {
      return known.number() == file.host().number();
    }
    return !stoppers.isEmpty()
        && cluster.addressOf(file.host()) == null
        && cluster.isFree(address)
        && Validator.faultOf("ips", Text.yaml(address.text())) == null
        && !address.address().isLinkLocalAddress();
  }

  private void replace(Own own) {
    KeepalivedHost host = own.file.host();
    own.server.markReplaced();
    own.real.markRead();
    report.changed(
        own.server,
        "its only real server is the host itself, so "
            + (own.checks.isEmpty() ? "it is left out" : "it became a check that moves the IPs")
            + "; the application must listen on the service IP");
    if (cluster.addressOf(host) == null && !own.address.address().isLoopbackAddress()) {
      cluster.assign(host.number(), own.address);
      report.changed(
          own.real,
          "it seems to be the host itself, so peers has its address; if it is not, give"
              + " each vrrp_instance its unicast_src_ip and import again");
    } else if (!own.checks.isEmpty() && !own.address.equals(cluster.addressOf(host))) {
      report.changed(own.real, "its checks now connect to the host's address in peers");
    }
    own.server.peek("ha_suspend").forEach(Directive::markRead);
    for (Directive block : List.of(own.server, own.real)) {
      for (Directive line :
          block.peek(
              "lb_.*|lvs_.*|persistence_.*|protocol|weight|ops|[sm]h-port|flag-2|quorum"
                  + "|hysteresis|uthreshold")) {
        line.markRead();
        report.add(Kind.NEEDLESS, line.place(), "a check needs no option of IPVS");
      }
    }
    for (Directive line : own.checks.isEmpty() ? List.<Directive>of() : own.stoppers) {
      report.changed(
          line,
          (own.file.script(line).usesKeepalived()
                  ? "its script stops keepalived"
                  : "its script was not read, and is taken to stop keepalived")
              + ", so the check and failback: never replace it; a recovered host is a standby again"
              + " by itself; move any other work of the script to onRelease");
    }
  }

  Result of(KeepalivedService service) {
    Set<List<String>> checks = new LinkedHashSet<>();
    boolean stops = false;
    for (List<Own> blocks : converted) {
      List<Own> all = blocks.stream().filter(own -> own.concerns(service)).toList();
      if (all.isEmpty()) {
        continue;
      }
      Own first = all.getFirst();
      List<Own> stopping = all.stream().filter(own -> !own.stoppers.isEmpty()).toList();
      stops |= !stopping.isEmpty();
      if (all.size() < service.members().size()
          || all.stream().anyMatch(own -> !own.checks.equals(first.checks))) {
        report.changed(first.server, "the hosts' files differ in its checks; all now run these");
      }
      for (List<String> check : first.checks) {
        List<String> keys = new ArrayList<>(check);
        keys.add(
            "onFailure: " + (stopping.size() < service.members().size() ? "demote" : "exclude"));
        if (first.onlyOnOwner()) {
          keys.add("when: owner");
        }
        checks.add(keys);
      }
    }
    if (stops) {
      service.instances().stream()
          .flatMap(instance -> instance.notifications().stream())
          .filter(each -> each.state() == null || "STOP".equals(each.state()))
          .forEach(
              each ->
                  report.missing(
                      each.directive(),
                      "a failed real server gave the state STOP, and now gives FAULT;"
                          + " make sure that a script demotes the application then"));
    }
    return new Result(checks, stops);
  }
}
