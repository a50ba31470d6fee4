package dev.starling.speaker.loop;

import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Bounds the reports about late peers that wait for the loop. An <i>episode</i> is all reports
 * about one silence of a peer, from the late heartbeat to its end.
 *
 * <p>Suppose that n1 is starved, and finds n2's heartbeats late a hundred times a second. Its loop
 * cannot keep up, and the reports would fill the queue, which ends the speaker. So a finished
 * episode replaces an earlier one that took the same course, if that one still waits. The loop then
 * sees each kind of episode at least once, and always the peer's present state.
 */
final class StallEpisodes {
  private record Course(MemberId member, List<Stall.Phase> phases) {}

  private record Report(Stall.Phase phase, EventQueue.Waiting item) {}

  private final Map<MemberId, List<Report>> open = new HashMap<>();
  private final Map<Course, List<EventQueue.Waiting>> finished = new HashMap<>();

  /** Records a queued report, and returns the items of the episode that it replaces, in order. */
  synchronized List<EventQueue.Waiting> add(Stall stall, EventQueue.Waiting item) {
    List<Report> reports = open.computeIfAbsent(stall.member(), _ -> new ArrayList<>());
    reports.add(new Report(stall.phase(), item));
    if (stall.phase() == Stall.Phase.LATE || stall.phase() == Stall.Phase.STALLED) {
      return List.of();
    }
    open.remove(stall.member());
    var course = new Course(stall.member(), reports.stream().map(Report::phase).toList());
    var earlier = finished.put(course, reports.stream().map(Report::item).toList());
    return earlier == null ? List.of() : earlier;
  }

  /** Keeps all episodes so far, because the core judges a new view by the silences before it. */
  synchronized void viewQueued() {
    open.clear();
    finished.clear();
  }
}
