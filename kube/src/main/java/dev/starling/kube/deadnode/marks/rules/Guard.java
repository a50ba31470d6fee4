package dev.starling.kube.deadnode.marks.rules;

/** A reason to leave Pods unmarked. */
public enum Guard {
  NOT_LEADER("not_leader", "this speaker is not the settled leader"),
  NO_MAJORITY("no_majority", "this speaker's view has no majority"),
  NO_PERMIT("no_permit", "this speaker has no permit"),
  SPEAKER_LEFT("speaker_left", "its speaker has left, and its host answers"),
  PORT_CLOSED("port_closed", "its kernel reported the speaker's port closed"),
  TOO_LATE("too_late", "it fell silent more than a minute ago"),
  HOST_ANSWERS("host_answers", "its host answers probes"),
  NOT_PROBED("not_probed", "this speaker has no probe that the host is known to answer"),
  NOT_CONFIRMED("not_confirmed", "no second speaker confirms that the host is silent"),
  TOO_MANY_MISSING("too_many_missing", "more than a third of the speakers are missing"),
  PAUSED("paused", "its kubelet took a mark back in the last five minutes"),
  NOT_OPTED_IN("not_opted_in", "a Service's annotation " + Scope.ANNOTATION + " is not true"),
  LAST_ENDPOINT("last_endpoint", "a Service has no ready endpoint on another node");

  private final String word;
  private final String text;

  Guard(String word, String text) {
    this.word = word;
    this.text = text;
  }

  /** Returns the stable name for logs and metrics. */
  public String word() {
    return word;
  }

  String text() {
    return text;
  }

  /** Whether the guard ends the handling of this departure. */
  boolean isFinal() {
    return switch (this) {
      case TOO_LATE, PAUSED -> true;
      default -> false;
    };
  }
}
