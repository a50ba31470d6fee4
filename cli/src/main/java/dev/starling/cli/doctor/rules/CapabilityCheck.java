package dev.starling.cli.doctor.rules;

import dev.starling.cli.feature.CommandFeatures;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Needs;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the capabilities of a process with what the settings need. */
public final class CapabilityCheck {
  private static final String DROP_IN = "/etc/systemd/system/starling.service.d";

  private CapabilityCheck() {}

  /**
   * The privileges of a process.
   *
   * @param speaker whether it is the running speaker, and not the doctor itself
   * @param effective the bits of {@code CapEff}
   * @param realtimeLimit whether its {@code RLIMIT_RTPRIO} allows real-time priority
   * @param unit whether it runs in the systemd unit {@code starling.service}
   * @param container whether it runs in an unprivileged container
   */
  public record Privileges(
      boolean speaker,
      boolean root,
      long effective,
      boolean realtimeLimit,
      boolean unit,
      boolean container) {}

  /** Returns one finding for all capabilities that are missing. */
  public static List<Finding> judge(SpeakerSettings config, Privileges process) {
    Map<Capability, String> essential = essential(config);
    Map<Capability, String> needed = new TreeMap<>(optional(config, process));
    needed.putAll(essential);
    Map<Capability, String> missing = new TreeMap<>(needed);
    missing.keySet().removeIf(each -> each.isIn(process.effective()));
    String who = process.speaker() ? "The speaker" : "This process";
    if (missing.isEmpty()) {
      return List.of(
          Topic.CAPABILITIES.pass(
              needed.isEmpty()
                  ? "The settings need no capability."
                  : who + " has " + names(needed, ", ") + "."));
    }
    String lacks =
        missing.entrySet().stream()
            .map(each -> "CAP_" + each.getKey() + " (for " + each.getValue() + ")")
            .collect(Collectors.joining(", ", who + " lacks ", "."));
    if (!process.speaker() && !process.root()) {
      return List.of(
          Topic.CAPABILITIES.skipped(lacks + " systemd may give the speaker more; run as root."));
    }
    String remedy =
        config.kubernetes() == null
            ? "Start the speaker with " + names(missing, " and ") + "."
            : missing.keySet().stream()
                .map(CapabilityCheck::inPod)
                .collect(Collectors.joining(" "));
    if (process.container()) {
      remedy += " If this unprivileged container drops it, change lxc.cap.drop on the hypervisor.";
    }
    Finding finding =
        Collections.disjoint(missing.keySet(), essential.keySet())
            ? Topic.CAPABILITIES.warning(lacks, remedy)
            : Topic.CAPABILITIES.failure(lacks, remedy);
    return List.of(process.unit() ? finding.fixedBy(dropIn(needed, process.root())) : finding);
  }

  private static String inPod(Capability missing) {
    String add =
        "Add " + missing + " to securityContext.capabilities.add of the speaker's container";
    return switch (missing) {
      case SYS_NICE -> "Remove the setting realtime, and raise resources.requests.cpu instead.";
      case NET_ADMIN -> add + "; with Helm, set netAdmin=true.";
      default -> add + ".";
    };
  }

  /** Returns the finding that libpcap cannot be loaded. */
  public static Finding noLibrary() {
    return Topic.CAPABILITIES
        .failure("libpcap cannot be loaded, so no link can answer.", "Install libpcap.")
        .fixedBy("apt-get install libpcap0.8 || dnf install libpcap");
  }

  /** Lines of one name add up. Root gets the full bounding set, which its commands may need. */
  private static String dropIn(Map<Capability, String> needed, boolean root) {
    String names = names(needed, " ");
    String lines =
        "'[Service]' 'AmbientCapabilities=%s' 'CapabilityBoundingSet=%s'"
            .formatted(names, root ? "~" : names);
    return String.join(
        " && ",
        "mkdir -p " + DROP_IN,
        "printf '%s\\n' " + lines + " >" + DROP_IN + "/zz-capabilities.conf",
        "systemctl daemon-reload",
        "systemctl restart starling");
  }

  private static String names(Map<Capability, String> capabilities, String separator) {
    return capabilities.keySet().stream()
        .map(each -> "CAP_" + each)
        .collect(Collectors.joining(separator));
  }

  /** Returns the capabilities without which a service fails, each with its purpose. */
  private static Map<Capability, String> essential(SpeakerSettings config) {
    Map<Capability, String> needed = new TreeMap<>();
    if (config.kubernetes() == null && !config.frr().external()) {
      Set<Daemon> daemons = Needs.of(config.router(), "");
      if (daemons.contains(Daemon.BFDD)) {
        Stream.of(Capability.NET_BIND_SERVICE, Capability.NET_RAW, Capability.SYS_ADMIN)
            .forEach(each -> needed.put(each, "bfdd"));
      }
      if (daemons.contains(Daemon.ZEBRA)) {
        Stream.of(Capability.NET_ADMIN, Capability.NET_RAW, Capability.SYS_ADMIN)
            .forEach(each -> needed.put(each, "zebra"));
      }
      int port = config.bgp().listenPort();
      if (port > 0 && port < 1_024) {
        needed.put(Capability.NET_BIND_SERVICE, "bgp.listenPort");
      }
    }
    List<ServiceSettings> services =
        config.services().stream()
            .filter(service -> service.nodes() == null || service.nodes().contains(config.node()))
            .toList();
    if (services.stream().anyMatch(each -> each.address() != AddressMode.NONE)) {
      needed.putIfAbsent(Capability.NET_ADMIN, "the setting address");
    }
    CommandFeatures.ALL.forEach(feature -> feature.addCapabilities(config, services, needed));
    if (config.kubernetes() != null || services.stream().anyMatch(each -> each.announce().l2())) {
      needed.put(Capability.NET_RAW, "ARP and NDP");
    }
    return needed;
  }

  /** Returns the capabilities of the settings that failover works without. */
  private static Map<Capability, String> optional(SpeakerSettings config, Privileges process) {
    Map<Capability, String> needed = new TreeMap<>();
    if (ConnectionCheck.applies(config)) {
      needed.putIfAbsent(Capability.NET_ADMIN, "the setting connections");
    }
    if (config.kubernetes() != null && config.kubernetes().ping()) {
      needed.putIfAbsent(Capability.NET_ADMIN, "the setting ping");
    }
    // CAP_SYS_NICE has no effect in an unprivileged container; see ContainerCheck.
    if (config.realtime() && !process.realtimeLimit() && !process.container()) {
      needed.put(Capability.SYS_NICE, "the setting realtime");
    }
    return needed;
  }
}
