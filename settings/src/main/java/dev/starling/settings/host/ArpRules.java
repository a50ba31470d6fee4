package dev.starling.settings.host;

import dev.starling.arpndp.link.HostNetwork.Arp;
import dev.starling.arpndp.link.HostNetwork.Device;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the kernel uses ARP on a link for an address that is on another link. The kernel
 * applies the larger of the values of {@code all} and of the link, and treats an undefined value as
 * 0.
 */
public record ArpRules(Arp all) {
  /** Returns the setting that lets the kernel use ARP for the address on the link, or null. */
  public @Nullable String leak(Device device, boolean hostScope) {
    int ignore = Math.max(all.ignore(), device.arp().ignore());
    int announce = Math.max(all.announce(), device.arp().announce());
    boolean silent = ignore == 1 || ignore == 2 || ignore == 8 || (ignore == 3 && hostScope);
    if (!device.resolves()) {
      return null;
    }
    if (!silent) {
      return setting(ignore == all.ignore() ? "all" : device.name(), "arp_ignore", ignore);
    }
    // With 1 the kernel still sends requests from a service IP in the target's subnet.
    return announce == 2
        ? null
        : setting(announce == all.announce() ? "all" : device.name(), "arp_announce", announce);
  }

  /** Returns a setting that would still leak after {@link #raised} was applied, or null. */
  public @Nullable String leakAfterRaising(Collection<Device> devices) {
    for (Device each : devices) {
      String leak =
          leak(
              new Device(each.index(), each.name(), each.resolves(), raised(each)),
              /* hostScope= */ true);
      if (leak != null) {
        return leak;
      }
    }
    return null;
  }

  private static String setting(String link, String name, int value) {
    return "net.ipv4.conf." + link + "." + name + " is " + value;
  }

  /** Returns the values that the link needs. A value is only ever raised. */
  public Arp raised(Device device) {
    Arp own = device.arp();
    return new Arp(
        Math.max(all.ignore(), own.ignore()) < 1 ? 1 : own.ignore(),
        Math.max(all.announce(), own.announce()) < 2 ? 2 : own.announce());
  }
}
