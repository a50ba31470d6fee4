package dev.starling.speaker.compat;

import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.doctor.rules.Topic;
import dev.starling.core.FlightRecord;
import dev.starling.core.Silence;
import dev.starling.core.SpeakerState;
import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.election.Exclusion;
import dev.starling.ipam.syntax.FaultReason;
import dev.starling.kube.model.NodeExclusion;
import dev.starling.kube.model.ObjectFault;
import dev.starling.kube.model.WithheldReason;
import dev.starling.kube.plan.Absence;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.write.rules.KeyRotation;
import dev.starling.kube.write.rules.ServiceEvent;
import dev.starling.kube.write.rules.WriteDropReason;
import dev.starling.kube.write.rules.WriteKind;
import dev.starling.kube.write.rules.WriteOutcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The fixed words that appear as values in the status, metrics, log and Kubernetes objects. */
class WordsSurfaceTest {
  private final List<String> lines = new ArrayList<>();

  @Test
  void enumsKeepTheirWords() {
    names("state", SpeakerState.values());
    names("silence", Silence.values());
    names("left-out", BalanceStatus.LeftOut.values());
    names("alone", BalanceStatus.Alone.values());
    names("cause", FlightRecord.Cause.values());
    names("excluded", Exclusion.values());
    names("excluded-by-kubernetes", NodeExclusion.values());
    names("frame-dropped", dev.starling.arpndp.responder.FrameDropReason.values());
    names("datagram-dropped", dev.starling.membership.DropReason.values());
    names("kind-state", KindStatus.State.values());
    names("faulty-object", ObjectFault.Kind.values());
    names("not-announced", FaultReason.values());
    words("not-announced", WithheldReason.values(), WithheldReason::word);
    words("not-announced", Absence.values(), Absence::word);
    words("doctor-check", Topic.values(), Topic::word);
    names("doctor-level", Finding.Level.values());
    words("write-kind", WriteKind.values(), WriteKind::text);
    words("write-dropped", WriteDropReason.values(), WriteDropReason::text);
    words("rotation", KeyRotation.Verdict.values(), KeyRotation.Verdict::text);
    words("event-reason", ServiceEvent.Reason.values(), each -> each.text() + " " + each.type());
    for (WriteOutcome outcome :
        List.of(
            new WriteOutcome.Written("", ""),
            new WriteOutcome.Deleted(),
            new WriteOutcome.Unreachable(""),
            new WriteOutcome.Throttled(1, ""),
            new WriteOutcome.Forbidden(""),
            new WriteOutcome.NotServed(""),
            new WriteOutcome.Conflicted(""),
            new WriteOutcome.Refused(""))) {
      lines.add("write-result " + outcome.getClass().getSimpleName() + " is " + outcome.text());
    }
    Baseline.assertKept("words.txt", lines);
  }

  /** No public type gives these words, and a speaker without a network card never says them. */
  @Test
  void otherWordsAreStillConstantsOfTheProduct() throws IOException {
    Baseline.assertNoneMissing(
        "constants.txt", Baseline.missing("constants.txt", ProductClasses.strings()));
  }

  private void names(String use, Enum<?>[] constants) {
    for (Enum<?> constant : constants) {
      lines.add(use + " " + constant.name());
    }
  }

  private <E extends Enum<E>> void words(String use, E[] constants, Function<E, String> word) {
    for (E constant : constants) {
      lines.add(use + " " + constant.name() + " is " + word.apply(constant));
    }
  }
}
