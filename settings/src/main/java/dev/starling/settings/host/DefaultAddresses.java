package dev.starling.settings.host;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostNetwork.Device;
import dev.starling.arpndp.link.Netlink;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.Settings;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Chooses the mode of each service that sets no {@code address}. The speaker adds the IPs, unless
 * the host accepts them already or the speaker cannot. Each host chooses for itself, because the
 * mode is no input of the election.
 */
public final class DefaultAddresses {
  private DefaultAddresses() {}

  /**
   * Chooses for this host. If its addresses cannot be read, they cannot be changed either.
   *
   * @param isSpeaker false for a tool, whose capabilities count only if root runs it
   */
  public static SpeakerSettings onThisHost(SpeakerSettings config, boolean isSpeaker) {
    if (config.services().stream().noneMatch(ServiceSettings::hostChoosesAddress)) {
      return config;
    }
    try {
      var host = new Netlink();
      return on(host, config, isSpeaker || isRoot(), _ -> {});
    } catch (IOException _) {
      return config;
    }
  }

  /** Returns the services whose IPs the speaker would add, if it had room for them. */
  public static Set<String> beyondLimit(SpeakerSettings config) {
    Set<String> names = new TreeSet<>();
    try {
      if (config.services().stream().mapToInt(it -> it.ips().size()).sum()
          > Settings.MAX_MANAGED_IPS) {
        var _ = on(new Netlink(), config, /* asSpeaker= */ true, names::add);
      }
    } catch (IOException _) {
      // The speaker then adds no address anyway.
    }
    return names;
  }

  /** Another user's own capabilities say nothing about those that systemd gives the speaker. */
  public static boolean isRoot() throws IOException {
    return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
  }

  static SpeakerSettings on(
      HostNetwork host, SpeakerSettings config, boolean asSpeaker, Consumer<String> beyondLimit)
      throws IOException {
    if (asSpeaker && !host.mayChange()) {
      return config;
    }
    HostSnapshot now = HostSnapshot.read(host);
    int room = Settings.MAX_MANAGED_IPS;
    for (ServiceSettings service : config.services()) {
      room -= service.address() == AddressMode.NONE ? 0 : service.ips().size();
    }
    List<ServiceSettings> services = new ArrayList<>();
    for (ServiceSettings service : config.services()) {
      boolean needs =
          service.hostChoosesAddress()
              && service.ips().stream().noneMatch(DefaultAddresses::failsOnLoopback)
              && !acceptsAll(host, now, config, service);
      boolean manages = needs && service.ips().size() <= room;
      if (needs && !manages) {
        beyondLimit.accept(service.name());
      }
      room -= manages ? service.ips().size() : 0;
      AddressMode mode = service.announce().hasOwner() ? AddressMode.OWNER : AddressMode.HEALTHY;
      services.add(manages ? service.withAddress(mode) : service);
    }
    return config.withServices(services);
  }

  private static boolean failsOnLoopback(ServiceIp ip) {
    return ip.isIpv6() && ip.address().isLinkLocalAddress();
  }

  /** An address that a speaker has added does not count, nor keepalived's on the service's card. */
  private static boolean acceptsAll(
      HostNetwork host, HostSnapshot now, SpeakerSettings config, ServiceSettings service)
      throws IOException {
    for (ServiceIp ip : service.ips()) {
      Collection<String> named = service.interfacesOf(ip);
      Collection<String> cards = named.isEmpty() ? now.links(new ServiceIp(config.bind())) : named;
      boolean accepts =
          now.of(ip).isEmpty()
              ? host.isLocal(ip.address())
              : now.foreign(ip).stream().anyMatch(device -> !isAmong(device, cards));
      if (!accepts) {
        return false;
      }
    }
    return true;
  }

  private static boolean isAmong(Device device, Collection<String> cards) {
    return device.resolves() && cards.contains(device.name());
  }
}
