package dev.starling.cli.doctor.rules;

import dev.starling.settings.config.SpeakerSettings;
import java.util.ArrayList;
import java.util.List;

/** Names what the kernel refuses an unprivileged container, and the remedy on its hypervisor. */
public final class ContainerCheck {
  /** The default of recent kernels. Older ones allow 208 KiB. */
  public static final int BUFFER_BYTES = 4 << 20;

  private ContainerCheck() {}

  /**
   * Judges the container's limits against the settings.
   *
   * @param realtimeLimit whether {@code RLIMIT_RTPRIO} allows real-time priority
   * @param bufferBytes the lower one of {@code rmem_max} and {@code wmem_max}
   */
  public static List<Finding> judge(
      SpeakerSettings config, boolean realtimeLimit, int bufferBytes) {
    List<Finding> found = new ArrayList<>();
    if (config.realtime() && !realtimeLimit) {
      found.add(
          Topic.CONTAINER.warning(
              "The kernel refuses real-time priority, because this is an unprivileged container.",
              "On the hypervisor, add 'lxc.prlimit.rtprio: 1' to the container's configuration"
                  + " (Proxmox: /etc/pve/lxc/ID.conf), and restart the container. Or remove the"
                  + " setting realtime."));
    }
    if (ConnectionCheck.applies(config) && bufferBytes < BUFFER_BYTES) {
      found.add(
          Topic.CONTAINER.warning(
              "Socket buffers are limited to %s KiB, because this is an unprivileged container."
                      .formatted(bufferBytes >> 10)
                  + " With many connections, resets can be late or missing.",
              "On the hypervisor, raise net.core.rmem_max and net.core.wmem_max to "
                  + BUFFER_BYTES
                  + ", and keep that in /etc/sysctl.d."));
    }
    return Topic.CONTAINER.orPass(
        found,
        "This unprivileged container cannot protect the speaker from the OOM killer, so leave it"
            + " spare memory.");
  }
}
