package dev.starling.status.answer;

import dev.starling.core.SpeakerState;
import dev.starling.election.ServiceIp;
import dev.starling.status.json.Json;
import dev.starling.status.node.NodeStatus;
import org.jspecify.annotations.Nullable;

/** Whether a node owns an IP, so that it may run a job that only the owner runs. */
public sealed interface Ownership {
  /** The speaker knows. The components are the fields of {@code owns --json}. */
  record Known(String node, String ip, boolean owns, @Nullable String owner) implements Ownership {
    private static final int NO = 3;

    /** Returns what {@code starling owns} prints with these options, and its exit code. */
    public Answer answer(boolean quiet, boolean json) {
      String output = quiet ? "" : (json ? Json.text(Json.fields(this)) : sentence()) + "\n";
      return new Answer(output, owns ? 0 : NO);
    }

    private String sentence() {
      String verb = owns ? " owns " : " does not own ";
      String other = owner == null || owner.equals(node) ? "" : "; " + owner + " does";
      return SafeText.shown(node + verb + ip + other + ".");
    }
  }

  /** The speaker cannot tell. */
  record Unsure(String why) implements Ownership {}

  /** No such IP or service has an election. */
  record Unelected() implements Ownership {}

  /** Judges an IP, or a service, which stands for its first IP in the status. */
  static Ownership of(NodeStatus status, String subject) {
    if (status.staleMillis() != null) {
      return new Unsure("its event loop does not respond");
    }
    if (status.isStarting()) {
      return new Unsure("it is starting");
    }
    ServiceIp address = ServiceIp.parse(subject);
    return status.ips().stream()
        .filter(
            it ->
                address == null
                    ? it.service().equals(subject)
                    : address.equals(ServiceIp.parse(it.ip())))
        .findFirst()
        .map(ip -> judge(status, ip))
        .orElseGet(Unelected::new);
  }

  private static Ownership judge(NodeStatus status, NodeStatus.Ip ip) {
    // A draining node may still answer, while its successor already says yes.
    if (!ip.owned() || status.state().is(SpeakerState.DRAINING)) {
      return new Known(status.node(), ip.ip(), /* owns= */ false, ip.owner());
    }
    if (!ip.answering() || !status.permit().held()) {
      String reason = ip.silence() == null ? "" : " (" + ip.silence() + ")";
      return new Unsure("it has won " + ip.ip() + ", but does not announce it" + reason);
    }
    // The claim is provisional, so a peer may be the owner and run the same job.
    if (status.state().is(SpeakerState.ISOLATED)) {
      return new Unsure("it reaches neither a peer nor its witness; check the router");
    }
    return new Known(status.node(), ip.ip(), /* owns= */ true, ip.owner());
  }
}
