package dev.starling.cli.doctor.rules;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects findings about peers, and reports all that pass or are skipped in one line each. */
final class PeerResults {
  private static final long CLOCK_WARNING_SECONDS = 10;
  private static final Map<Topic, String> PASSES =
      Map.of(
          Topic.PEER_PATH, "UDP passes both ways: ",
          Topic.PEER_CLOCK, "The clocks are within " + CLOCK_WARNING_SECONDS + " s: ",
          Topic.PEER_KEY, "The key and the cluster name agree: ",
          Topic.SETTINGS, "The settings agree: ");

  /** The checks that concern each peer. */
  static final List<Topic> TOPICS =
      List.of(Topic.PEER_PATH, Topic.PEER_CLOCK, Topic.PEER_KEY, Topic.SETTINGS);

  private final List<Finding> found = new ArrayList<>();
  private final Map<Finding, List<String>> groups = new LinkedHashMap<>();

  void add(Finding finding) {
    found.add(finding);
  }

  void pass(Topic topic, String peer) {
    group(topic.pass(PASSES.getOrDefault(topic, "")), peer);
  }

  void skip(Topic topic, String reason, String peer) {
    group(topic.skipped(reason + ": "), peer);
  }

  /** Judges a clock that is {@code aheadSeconds} ahead of this host's. */
  void clock(String peer, long aheadSeconds) {
    long offset = Math.abs(aheadSeconds);
    if (offset <= CLOCK_WARNING_SECONDS) {
      pass(Topic.PEER_CLOCK, peer);
      return;
    }
    String message =
        "The clock of %s is %s s %s this host's, so the times in their logs differ."
            .formatted(peer, offset, aheadSeconds > 0 ? "ahead of" : "behind");
    String remedy = "Turn on NTP on the host whose clock is wrong.";
    add(Topic.PEER_CLOCK.warning(message, remedy).fixedBy("timedatectl set-ntp true"));
  }

  private void group(Finding start, String peer) {
    groups.computeIfAbsent(start, _ -> new ArrayList<>()).add(peer);
  }

  List<Finding> findings() {
    List<Finding> all = new ArrayList<>(found);
    groups.forEach(
        (start, peers) -> {
          String message = start.message() + Phrases.some(peers) + ".";
          all.add(new Finding(start.check(), start.level(), message, "", ""));
        });
    return all;
  }

  /** Returns the four checks of peers as skipped. */
  static List<Finding> skipped(String reason) {
    return TOPICS.stream().map(topic -> topic.skipped(reason)).toList();
  }
}
