package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import dev.starling.membership.StallPolicy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Runs three detectors in virtual time, and cuts the youngest off. A real cut may be the first in
 * weeks, and a JVM runs code slowly the first few times, so a speaker rehearses it after its start.
 */
public final class CutRehearsal {
  private static final DetectorSettings SETTINGS = DetectorSettings.standard();
  private static final StallPolicy POLICY = new StallPolicy(15 * SETTINGS.timeoutNanos(), false);

  /** Enough for the heartbeats to count as prompt, and to become routine. */
  private static final int CALM_INTERVALS = RoundTrips.PROMPT_ANSWERS + 2;

  private static final MemberId CUT = new MemberId(3, 1);
  private static final List<MemberId> SURVIVORS = List.of(new MemberId(1, 1), new MemberId(2, 1));
  private static final List<MemberId> ALL = List.of(SURVIVORS.get(0), SURVIVORS.get(1), CUT);

  private record Pending(MemberId of, DetectorEffect effect) {}

  private final SortedMap<MemberId, Detector> running = new TreeMap<>();
  private final Deque<Pending> pending = new ArrayDeque<>();
  private final SortedSet<MemberId> suspecting = new TreeSet<>();
  private long nowNanos = 1;

  private CutRehearsal() {}

  /** Rehearses one cut, and returns how many members have suspected the silent one. */
  public static int run() {
    return new CutRehearsal().cut();
  }

  private int cut() {
    for (MemberId member : ALL) {
      var detector = new Detector(member, SETTINGS);
      detector.stallPolicy(POLICY, nowNanos);
      running.put(member, detector);
    }
    install(ALL, 1);
    running.values().forEach(each -> ALL.forEach(peer -> each.batchWith(peer, nowNanos)));
    pass(CALM_INTERVALS * SETTINGS.intervalNanos());
    running.remove(CUT);
    pass(SETTINGS.timeoutNanos() + SETTINGS.intervalNanos());
    install(SURVIVORS, 2);
    return suspecting.size();
  }

  private void install(List<MemberId> view, long sequence) {
    running.forEach(
        (member, detector) -> {
          queue(member, detector.viewInstalled(view, sequence, false, nowNanos));
          detector.viewTaken(view, nowNanos);
        });
    performAll();
  }

  private void pass(long nanos) {
    long endNanos = nowNanos + nanos;
    while (nowNanos < endNanos) {
      long nextNanos = endNanos;
      for (Detector detector : running.values()) {
        detector.cancelIdleCheck();
        nextNanos = Math.min(nextNanos, detector.nextDeadlineNanos());
      }
      nowNanos = Math.max(nowNanos + 1, nextNanos);
      running.forEach((member, detector) -> queue(member, detector.tick(nowNanos)));
      performAll();
    }
  }

  private void queue(MemberId of, List<DetectorEffect> effects) {
    effects.forEach(effect -> pending.add(new Pending(of, effect)));
  }

  private void performAll() {
    for (Pending next = pending.poll(); next != null; next = pending.poll()) {
      Detector own = running.get(next.of);
      if (own != null) {
        perform(next.of, own, next.effect);
      }
    }
  }

  private void perform(MemberId self, Detector own, DetectorEffect effect) {
    switch (effect) {
      case DetectorEffect.Send(MemberId to, Signal signal) ->
          deliver(to, peer -> peer.received(self, signal, nowNanos));
      case DetectorEffect.SendRoutine(MemberId to, Signal signal) ->
          deliver(to, peer -> peer.receivedRoutine(self, signal, nowNanos, nowNanos));
      case DetectorEffect.ProbeHost(MemberId host, long number) when running.containsKey(host) ->
          own.hostReplied(number, nowNanos);
      case DetectorEffect.StallChanged(Stall stall) when !running.containsKey(stall.member()) ->
          own.judgeStall(stall.member(), Stall.Finding.LINKS_SILENT, nowNanos);
      case DetectorEffect.Suspect suspect when suspect.silent() && suspect.member().equals(CUT) ->
          suspecting.add(self);
      default -> {}
    }
  }

  private void deliver(MemberId to, Function<Detector, List<DetectorEffect>> input) {
    Detector peer = running.get(to);
    if (peer != null) {
      queue(to, input.apply(peer));
    }
  }
}
