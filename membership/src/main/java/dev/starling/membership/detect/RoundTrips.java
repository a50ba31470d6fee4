package dev.starling.membership.detect;

/**
 * How long one member's answers take. A late one has waited in a queue, that member's or ours: it
 * tells of congestion, where a missing one may tell of loss or death. More datagrams would make it
 * worse (RFC 8085, section 3.1).
 */
final class RoundTrips {
  /** So many answers in time, one after the other, show that a queue stays short. */
  static final int PROMPT_ANSWERS = 8;

  /** Of so many probes it is known when they were sent. An older one counts as the oldest. */
  private static final int REMEMBERED = 32;

  private final DetectorSettings settings;
  private final long[] sentNanos = new long[REMEMBERED];
  private final long firstProbe;
  private long lastProbe;
  private long lastAnswered;
  private long delayNanos;
  private int promptAnswersOwed;
  private long lastBeforePause;
  private long lateSinceNanos;

  /**
   * @param firstProbe the number that the first probe will have
   * @param prompt whether it is believed to be so before it has answered
   */
  RoundTrips(DetectorSettings settings, long firstProbe, boolean prompt) {
    this.settings = settings;
    this.firstProbe = firstProbe;
    promptAnswersOwed = prompt ? 0 : PROMPT_ANSWERS;
  }

  void sent(long number, long nowNanos) {
    lastProbe = number;
    sentNanos[slot(number)] = nowNanos;
  }

  void answered(long number, long nowNanos) {
    if (number < firstProbe) {
      return;
    }
    lastAnswered = number;
    long askedNanos = sentNanos[slot(Math.max(number, lastProbe - REMEMBERED + 1))];
    if (nowNanos - askedNanos < settings.congestedNanos()) {
      delayNanos = 0;
      promptAnswersOwed = Math.max(0, promptAnswersOwed - 1);
    } else if (number > lastBeforePause || promptAnswersOwed > 0) {
      lateSinceNanos = delayNanos > 0 ? lateSinceNanos : nowNanos;
      delayNanos = nowNanos - askedNanos;
      // What a pause has held up comes all at once. A standing queue lasts (RFC 8289, section 3.1).
      if (promptAnswersOwed > 0 || nowNanos - lateSinceNanos >= settings.intervalNanos()) {
        promptAnswersOwed = PROMPT_ANSWERS;
      }
    }
  }

  /** We have paused: that explains late answers to what was asked before, unless a queue stands. */
  void paused(long nanos, long nowNanos) {
    if (nanos < settings.congestedNanos()) {
      return;
    }
    lastBeforePause = lastProbe;
    if (promptAnswersOwed == 0 && nowNanos - lateSinceNanos <= nanos) {
      delayNanos = 0;
    }
  }

  /** Whether its last answer came in time, and no queue has stood lately. */
  boolean isPrompt() {
    return delayNanos == 0 && promptAnswersOwed == 0;
  }

  /** How long its last answer took, if that was late; else 0. */
  long delayNanos() {
    return delayNanos;
  }

  /** Whether the last probe may still wait in a standing queue, so that another is of no use. */
  boolean isWindowFull(long nowNanos) {
    return delayNanos > 0
        && promptAnswersOwed > 0
        && lastAnswered < lastProbe
        && nowNanos - sentNanos[slot(lastProbe)] < settings.timeoutNanos();
  }

  private static int slot(long number) {
    return Math.floorMod(number, REMEMBERED);
  }
}
