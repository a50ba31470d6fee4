package dev.starling.speaker;

import dev.starling.core.FlightRecord;
import dev.starling.core.FlightRecord.Cause;
import dev.starling.core.Note;
import dev.starling.core.Silence;
import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.connections.balance.buckets.SharesChanged;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.feature.balance.BalanceSamples;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One of everything that the edges show. */
public final class Samples {
  /** Death of n2, as n1 saw it; the last heard answer 212.4 ms before the first frame. */
  public static final FlightRecord FLIGHT =
      new FlightRecord(
          Cause.DEATH,
          "n2",
          "n1",
          "n1-7",
          List.of("10.0.0.80", "2001:db8::80"),
          2,
          List.of("web"),
          1_000_000_000L,
          1_203_100_000L,
          1_207_900_000L,
          1_208_000_000L,
          1_212_400_000L);

  /** A drain, of which only the claim and the frame are known. */
  public static final FlightRecord DRAIN =
      new FlightRecord(
          Cause.DRAIN,
          "n3",
          "n1",
          "n1-6",
          List.of("10.0.0.81"),
          1,
          List.of("web"),
          0,
          0,
          0,
          -500L,
          999_500L);

  /** Returns a grace of n2 that ends 20 s after the status, with an IP that n1 answers for. */
  public static Grace grace(String text) {
    ServiceIp ip = ServiceIp.of(text);
    long endNanos = status().atNanos() + 20_000_000_000L;
    return new Grace("n2", true, endNanos, new TreeMap<>(Map.of(ip, "n1")), Set.of(ip));
  }

  /** One note of each kind. */
  public static final List<Note> NOTES =
      List.of(
          new Note.StateChanged(
              SpeakerState.SETTLING, SpeakerState.ACTIVE, "all expected are heard", 1003),
          new Note.ViewInstalled("n1-7", List.of("n1", "n3"), List.of(), List.of("n2"), false),
          new Note.ViewInstalled("n1-8", List.of("n1", "n3", "n2"), List.of("n2"), List.of(), true),
          new Note.Suspected("n2", 203),
          new Note.Suspected("n2", -1),
          new Note.UnknownMember("n9"),
          new Note.Claimed("10.0.0.80", "web", Cause.DEATH, "n2"),
          new Note.Released("10.0.0.81", "mail", "RETURN", "n3"),
          new Note.GivenBack("n2", "10.0.0.80", 1, 20, 10_000),
          new Note.Failover(FLIGHT),
          new Note.Vacancy("n2", List.of("10.0.0.80", "10.0.0.81"), 2, List.of("web"), 5, 1_900),
          new Note.FailedInPlace(List.of("web"), 2),
          new Note.LeaseChanged(false, 60_000),
          new Note.LeaseChanged(true, 350),
          new Note.LinkChanged("eth0", "carrier lost", false),
          new Note.ConflictHeard("10.0.0.80", "eth0", "02:00:00:00:00:09", ""),
          new Note.ConflictHeard("10.0.0.80", "eth0", "02:00:00:00:00:02", "n2"),
          new Note.TakenOver("10.0.0.80", "eth0", "02:00:00:00:00:09"),
          new Note.AnsweredElsewhere(true, "10.0.0.80", "02:00:00:00:00:09"),
          new Note.AnsweredElsewhere(false, "", ""),
          new Note.ConfigurationApplied(2, 3, new TreeSet<>(List.of("n2", "n3"))),
          new Note.BadMessage("n2", "TOO_SHORT"),
          new Note.GraceBegan("n2", false, 30_000),
          new Note.GraceEnded("n2", Grace.End.HOST_SILENT, 3),
          new Note.PauseEnded("db", 0, true),
          new Note.RoleChanged("db", "primary", 3),
          new Note.ConnectionDrainBegan("10.0.0.80", 2),
          new Note.ConnectionDrainEnded("10.0.0.80", 1, 4, "expired"),
          new SharesChanged(
              "10.0.0.80", 2, BalanceSamples.of("web", Map.of("n1", 1, "n2", 3), Map.of(), null)),
          new Note.StallBegan("n2", 3_000),
          new Note.StallEnded("n2", "resumed", 640),
          new Note.DampingBegan("", 2, 5_000),
          new Note.DampingBegan("web", 3, 10_000),
          new Note.DampingEnded("web"),
          new Note.DrainFinished(0, 0, 180),
          new Note.DrainFinished(2, 3, 1000));

  private Samples() {}

  /** A speaker that owns one of its three IPs. */
  public static SpeakerStatus status() {
    return new SpeakerStatus(
        "n1",
        3_000_000_000L,
        SpeakerState.ACTIVE,
        1_800,
        "all expected are heard",
        true,
        4,
        true,
        new SpeakerStatus.LeaseStatus(true, 143),
        new SpeakerStatus.ViewStatus(
            "n1-7",
            1_792,
            List.of(
                new SpeakerStatus.MemberStatus(
                    "n1", "n1/ab12", true, true, true, false, new TreeSet<>(List.of("eth0"))),
                new SpeakerStatus.MemberStatus(
                    "n3", "n3/cd34", false, true, true, true, new TreeSet<>()))),
        List.of(
            new SpeakerStatus.LinkStatus(
                "eth0", true, true, true, true, "02:00:00:00:00:01", 2, true, ""),
            new SpeakerStatus.LinkStatus("eth1", false, false, false, false, null, 0, false, "")),
        List.of(
            new SpeakerStatus.IpStatus(
                "10.0.0.80",
                "web",
                "AVAILABLE",
                "n1",
                true,
                true,
                null,
                List.of("n1"),
                new TreeMap<>(Map.of("n2", "NOT_A_MEMBER", "n3", "DRAINING")),
                new TreeSet<>(List.of("eth0")),
                1_792),
            new SpeakerStatus.IpStatus(
                "10.0.0.81",
                "mail",
                "UNIQUE",
                null,
                false,
                false,
                Silence.NO_CANDIDATE,
                List.of(),
                new TreeMap<>(Map.of("n1", "NODE_NOT_LISTED")),
                new TreeSet<>(List.of("eth0")),
                0)),
        List.of(DRAIN, FLIGHT));
  }
}
