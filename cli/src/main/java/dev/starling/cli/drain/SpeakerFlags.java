package dev.starling.cli.drain;

import dev.starling.cli.Failure;
import dev.starling.cli.client.ControlOption;
import dev.starling.status.control.ControlRequest;
import java.util.List;
import picocli.CommandLine.ParseResult;

/** The flags of a {@link Turn} on hosts, which the speakers keep. */
record SpeakerFlags(ParseResult arguments) implements Turn.Flags {
  @Override
  public List<String> raise() {
    try {
      return ControlOption.ask(arguments, ControlRequest.WANT_TURN, "").rivals();
    } catch (Failure e) {
      // For 0.5 members: the package is upgraded, and its speaker not yet restarted.
      if (ControlRequest.UNKNOWN.equals(e.getMessage())) {
        return List.of();
      }
      throw e;
    }
  }

  @Override
  public void lower() {
    var _ = ControlOption.ask(arguments, ControlRequest.END_TURN, "");
  }
}
