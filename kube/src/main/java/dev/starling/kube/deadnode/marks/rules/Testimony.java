package dev.starling.kube.deadnode.marks.rules;

import java.util.stream.Stream;

/**
 * A speaker's answer when the leader asks whether it finds a host silent too.
 *
 * <p>The leader n1 may get no answer from n3 only because the path between them has failed. So it
 * marks n3's Pods as not ready only if another speaker says {@link #SILENT}, and none says {@link
 * #ALIVE} or {@link #PAUSED}. The other answers confirm nothing.
 */
public enum Testimony {
  /** The host has just left all probes unanswered. */
  SILENT("silent"),
  /** The host has just answered a probe. */
  ALIVE("alive"),
  /** The host's kubelet has recently taken a mark back. */
  PAUSED("paused"),
  /** A probe is under way. */
  PENDING("pending"),
  /** This speaker cannot tell. */
  UNKNOWN("unknown");

  private final String word;

  Testimony(String word) {
    this.word = word;
  }

  /** Returns the form on the wire. */
  public String word() {
    return word;
  }

  /** Parses the wire form. A value from a later release reads as {@link #UNKNOWN}. */
  public static Testimony of(String word) {
    return Stream.of(values()).filter(each -> each.word.equals(word)).findAny().orElse(UNKNOWN);
  }
}
