package dev.starling.cli.doctor.survey;

import dev.starling.cli.doctor.rules.CapabilityCheck;
import dev.starling.cli.doctor.rules.ContainerCheck;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.net.DatagramSocket;
import java.util.List;

/** Gathers the facts for {@link ContainerCheck}. */
final class ContainerSurvey {
  private ContainerSurvey() {}

  static List<Finding> findings(SpeakerSettings config, CapabilityCheck.Privileges process)
      throws IOException {
    return process.container()
        ? ContainerCheck.judge(config, process.realtimeLimit(), bufferBytes())
        : List.of();
  }

  /** Asks an unbound socket, because older kernels hide the sysctls from a container. */
  private static int bufferBytes() throws IOException {
    try (var socket = new DatagramSocket(null)) {
      socket.setReceiveBufferSize(ContainerCheck.BUFFER_BYTES);
      socket.setSendBufferSize(ContainerCheck.BUFFER_BYTES);
      return Math.min(socket.getReceiveBufferSize(), socket.getSendBufferSize());
    }
  }
}
