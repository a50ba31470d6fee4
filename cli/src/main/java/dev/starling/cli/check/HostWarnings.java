package dev.starling.cli.check;

import static dev.starling.cli.check.HostWarning.Kind.MISPLACED;
import static dev.starling.cli.check.HostWarning.Kind.UNUSABLE;

import dev.starling.cli.feature.CommandFeatures;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.config.Nearest;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.assign.AssignReview;
import dev.starling.settings.host.HostSubnets;
import dev.starling.settings.host.LinkSubnets;
import dev.starling.settings.host.SettingsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares a good file with this host's network. A difference is no fault: the file may be meant
 * for another host.
 *
 * @param interfaces the names of this host's interfaces
 * @param addresses the addresses on them
 * @param subnets the subnets of each interface
 */
public record HostWarnings(
    List<String> interfaces, List<InetAddress> addresses, SortedMap<String, List<Subnet>> subnets) {
  private static final int MAX_LISTED = 8;
  private static final int MAX_EXAMPLES = 3;

  /** Compares the settings with this host's network. */
  public static List<HostWarning> ofThisHost(SpeakerSettings config) {
    // NetworkInterface leaves out the interfaces without an address.
    try (Stream<Path> links = Files.list(Path.of("/sys/class/net"))) {
      return new HostWarnings(
              links
                  .filter(Files::isDirectory)
                  .map(link -> "" + link.getFileName())
                  .sorted()
                  .toList(),
              NetworkInterface.networkInterfaces()
                  .flatMap(NetworkInterface::inetAddresses)
                  .toList(),
              HostSubnets.byInterface())
          .about(config);
    } catch (IOException e) {
      return List.of(
          MISPLACED.of("cannot list this host's interfaces: " + SettingsFiles.reason(e)));
    }
  }

  /** One line for each address or interface that the file names and this host lacks. */
  List<HostWarning> about(SpeakerSettings config) {
    List<HostWarning> warnings = new ArrayList<>();
    List<Subnet> all = subnets.values().stream().flatMap(List::stream).toList();
    unusable(config).forEach(text -> warnings.add(UNUSABLE.of(text)));
    misplaced(config, all).forEach(text -> warnings.add(MISPLACED.of(text)));
    var routing = new RoutingHost(interfaces, addresses, all, HostWarnings::isProgram);
    warnings.addAll(routing.warnings(config));
    return warnings;
  }

  private List<String> unusable(SpeakerSettings config) {
    List<String> warnings = new ArrayList<>();
    InetAddress bind = config.bind();
    // Linux answers for all of 127.0.0.0/8.
    if (!addresses.contains(bind) && !bind.isLoopbackAddress()) {
      List<String> usable =
          addresses.stream()
              .filter(own -> own.getAddress().length == bind.getAddress().length)
              .filter(own -> !own.isLoopbackAddress() && !own.isLinkLocalAddress())
              .map(own -> new ServiceIp(own).text())
              .toList();
      String text = new ServiceIp(bind).text();
      warnings.add("bind: this host has no address " + text + hint(text, usable));
    }
    for (String name : named(config)) {
      if (!interfaces.contains(name)) {
        warnings.add("interfaces: this host has no interface " + name + hint(name, interfaces));
      } else if (name.equals("lo")) {
        warnings.add("interfaces: lo cannot answer ARP; name the interface that faces the clients");
      }
    }
    return warnings;
  }

  private List<String> misplaced(SpeakerSettings config, List<Subnet> all) {
    List<ServiceSettings> onLayer2 =
        config.ownServices().stream().filter(each -> each.announce().l2()).toList();
    List<String> warnings = new ArrayList<>();
    config.ownServices().stream()
        .flatMap(service -> CommandFeatures.collect(it -> it.namedInterfaces(service)).stream())
        .distinct()
        .filter(it -> !interfaces.contains(it.name()))
        .map(
            it ->
                it.setting()
                    + ": this host has no interface "
                    + it.name()
                    + hint(it.name(), interfaces))
        .forEach(warnings::add);
    if (addresses.contains(config.bind())) {
      List<String> misplaced =
          onLayer2.stream().flatMap(each -> onUnusedLink(each, config).stream()).toList();
      misplaced.stream().limit(MAX_LISTED).forEach(warnings::add);
      if (misplaced.size() > MAX_LISTED) {
        warnings.add("services: the same holds for " + (misplaced.size() - MAX_LISTED) + " more");
      }
      outsideSubnets(onLayer2, config).ifPresent(warnings::add);
      config.witness().stream()
          .map(ServiceIp::new)
          .filter(outside(config))
          .forEach(
              ip ->
                  warnings.add(
                      "witness: " + ip + " is in no subnet of this host, so it may never answer"));

      AssignReview.outsideSubnets(config, all).forEach(each -> warnings.add(each.toString()));
    }

    return warnings;
  }

  private static boolean isProgram(String file) {
    return Files.isRegularFile(Path.of(file)) && Files.isExecutable(Path.of(file));
  }

  /**
   * An IP in no subnet may be routed here; one in the subnet of an unused interface is a mistake.
   */
  private Optional<String> onUnusedLink(ServiceSettings service, SpeakerSettings config) {
    for (ServiceIp ip : service.ips()) {
      Optional<String> home = new LinkSubnets(subnets).unusedHome(ip, usedBy(service, ip, config));
      if (home.isPresent()) {
        return Optional.of(
            "services: %s (%s) is in a subnet of %s, which the service does not use; add 'interfaces: [%s]'"
                .formatted(ip, service.name(), home.get(), home.get()));
      }
    }
    return Optional.empty();
  }

  /** One line for all IPs that are in no subnet of this host. */
  private Optional<String> outsideSubnets(List<ServiceSettings> services, SpeakerSettings config) {
    List<String> outside = new ArrayList<>();
    Predicate<ServiceIp> isOutside = outside(config);
    for (ServiceSettings service : services) {
      // A missing interface and lo have their own warnings.
      service.ips().stream()
          .filter(isOutside)
          .filter(
              ip ->
                  service.interfaces().isEmpty()
                      || !CommandFeatures.any(it -> it.routesReplies(service, ip)))
          .filter(
              ip ->
                  usedBy(service, ip, config).stream()
                      .anyMatch(name -> interfaces.contains(name) && !name.equals("lo")))
          .forEach(ip -> outside.add(ip + " (" + service.name() + ")"));
    }
    if (outside.isEmpty()) {
      return Optional.empty();
    }
    int more = outside.size() - MAX_EXAMPLES;
    return Optional.of(
        "services: no subnet of this host contains "
            + String.join(", ", outside.stream().limit(MAX_EXAMPLES).toList())
            + (more > 0 ? " and " + more + " more" : "")
            + "; look for a typing error, unless the router sends such IPs to this segment");
  }

  private Collection<String> usedBy(ServiceSettings service, ServiceIp ip, SpeakerSettings config) {
    Collection<String> named = service.interfacesOf(ip);
    return named.isEmpty() ? homesOf(new ServiceIp(config.bind())) : named;
  }

  /** An IP with {@code address: link} brings its subnet along. */
  private Predicate<ServiceIp> outside(SpeakerSettings config) {
    List<Subnet> brought =
        config.services().stream()
            .flatMap(service -> service.cardPrefixes().entrySet().stream())
            .filter(each -> each.getValue() < (each.getKey().isIpv6() ? 128 : 32))
            .map(each -> new Subnet(each.getKey(), each.getValue()))
            .distinct()
            .toList();
    return ip -> homesOf(ip).isEmpty() && brought.stream().noneMatch(each -> each.contains(ip));
  }

  private List<String> homesOf(ServiceIp ip) {
    return new LinkSubnets(subnets).homesOf(ip);
  }

  private static SortedSet<String> named(SpeakerSettings config) {
    SortedSet<String> names = new TreeSet<>();
    for (ServiceSettings service : config.ownServices()) {
      service.ips().forEach(ip -> names.addAll(service.interfacesOf(ip)));
    }
    config.pools().forEach(pool -> names.addAll(pool.interfaces()));
    return names;
  }

  private static String hint(String given, Collection<String> present) {
    String meant = Nearest.to(given, present);
    if (meant != null) {
      return "; did you mean " + meant + "?";
    }
    String some = String.join(", ", present.stream().limit(MAX_LISTED).toList());
    return present.isEmpty() ? "" : "; it has " + some + (present.size() > MAX_LISTED ? ", …" : "");
  }
}
