package dev.starling.speaker.compat;

import dev.starling.core.FlightRecord;
import dev.starling.core.Note;
import dev.starling.core.Silence;
import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.connections.balance.buckets.SharesChanged;
import dev.starling.core.health.PrivateText;
import dev.starling.speaker.feature.balance.BalanceSamples;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.status.node.NodeStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Values with every optional part present, made with the baseline's constructors. */
final class Examples {
  private static final String IP = "192.0.2.80";
  private static final String MAC = "02:00:00:00:00:01";
  private static final FlightRecord FAILOVER =
      new FlightRecord(
          FlightRecord.Cause.DEATH,
          "n2",
          "n1",
          "n1-7",
          List.of(IP),
          1,
          List.of("web"),
          1_000_000,
          2_000_000,
          3_000_000,
          4_000_000,
          5_000_000);

  private Examples() {}

  static List<Note> notes() {
    return List.of(
        new Note.StateChanged(SpeakerState.SETTLING, SpeakerState.ACTIVE, "why", 1),
        new Note.ViewInstalled("n1-7", List.of("n1", "n3"), List.of("n3"), List.of("n2"), true),
        new Note.Suspected("n2", 203),
        new Note.ConnectionDrainBegan("10.0.0.80", 2),
        new Note.ConnectionDrainEnded("10.0.0.80", 1, 4, "expired"),
        new SharesChanged(IP, 2, BalanceSamples.of("web", Map.of("n1", 1), Map.of(), null)),
        new Note.StallBegan("n2", 3_000),
        new Note.StallEnded("n2", "resumed", 640),
        new Note.DampingBegan("web", 2, 5_000),
        new Note.DampingEnded("web"),
        new Note.UnknownMember("n9"),
        new Note.Claimed(IP, "web", FlightRecord.Cause.DEATH, "n2"),
        new Note.Released(IP, "web", "moved", "n3"),
        new Note.GivenBack("n2", IP, 1, 20, 10_000),
        new Note.Failover(FAILOVER),
        new Note.LeaseChanged(false, 60),
        new Note.LinkChanged("eth0", "gone", false),
        new Note.ConflictHeard(IP, "eth0", MAC, "n2"),
        new Note.AnsweredElsewhere(true, IP, MAC),
        new Note.ConfigurationApplied(2, 3, set("n2")),
        new Note.BadMessage("n2", "fault"),
        new Note.DrainFinished(0, 0, 180));
  }

  static SpeakerStatus status() {
    var member = new SpeakerStatus.MemberStatus("n1", "ab", true, true, true, false, set("eth0"));
    return new SpeakerStatus(
        "n1",
        9_000_000,
        SpeakerState.ACTIVE,
        1,
        "why",
        true,
        3,
        true,
        new SpeakerStatus.LeaseStatus(true, 143),
        new SpeakerStatus.ViewStatus("n1-7", 1, List.of(member)),
        List.of(new SpeakerStatus.LinkStatus("eth0", true, true, true, true, MAC, 2, true, "")),
        List.of(
            new SpeakerStatus.IpStatus(
                IP,
                "web",
                "AVAILABLE",
                "n1",
                true,
                false,
                Silence.ANSWERED_ELSEWHERE,
                List.of("n1"),
                new TreeMap<>(Map.of("n2", "DRAINING")),
                set("eth0"),
                1)),
        List.of(FAILOVER));
  }

  static NodeStatus report() {
    return new StatusAssembler(status())
        .process("1", 1, Instant.EPOCH, "normal")
        .config(
            new NodeStatus.Config(
                "starling.yaml",
                Instant.EPOCH.toString(),
                List.of(PrivateText.quoting("fault", "s3cr"))))
        .build();
  }

  static SortedSet<String> set(String... items) {
    return new TreeSet<>(List.of(items));
  }
}
