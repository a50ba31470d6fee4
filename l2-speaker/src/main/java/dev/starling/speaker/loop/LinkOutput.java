package dev.starling.speaker.loop;

import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.core.Effect;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/** The frame operations that the loop performs on links. None of them may block. */
public interface LinkOutput {
  /** Answers for exactly these IPs on each link. */
  void publish(SortedMap<String, SortedSet<ServiceIp>> answers);

  /** Answers for exactly these IPs in the name of other hosts. */
  void proxy(Effect.PublishProxies proxies);

  /** Sends announcements on a link, and returns whether any frame went out. */
  boolean announce(String link, List<AnnouncementSchedule.Due<ServiceIp>> items);

  /** Returns whether an announcement was dropped for want of a permit since the last call. */
  boolean pollUnleased();

  /** Answers the requests that have come during a short lapse of the permit, if that is over. */
  void answerAfterLapse();

  /** Probes the witnesses of a link. */
  void askWitness(String link);

  /** Probes a link for hosts that answer for these IPs. */
  void ask(String link, List<ServiceIp> ips);

  /** Probes a link for other machines that have owned IPs. */
  void survey(Effect.Survey survey);

  /** Sends one probe of a link check. */
  void probe(Effect.ProbeLink probe);

  /** Probes a few of the machines that have sent a request on a link. */
  void probeNeighbours(String link);

  /** Leaves the peers' probes for some IPs unanswered, on every link. */
  void defer(Effect.Defer defer);
}
