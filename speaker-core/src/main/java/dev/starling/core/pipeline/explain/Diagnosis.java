package dev.starling.core.pipeline.explain;

import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.absence.stall.StallStatus;
import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.connections.ring.ConnectionStatus;
import dev.starling.core.health.linkcheck.LinkEvidence;
import dev.starling.core.health.serviceprobe.ServiceProbeStatus;
import dev.starling.core.ownership.damping.FailbackDelay;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.Subnet;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An immutable snapshot of what the core has found wrong, for use outside the loop.
 *
 * @param links the result for each checked link
 * @param linkProblems the problems of this node's links
 * @param differences how the peers' files differ; one thread at a time may put them into words
 * @param graces the nodes that keep their IPs while their speakers restart
 * @param failbackDelays of this node and the other members
 * @param peerSubnets the subnets of the peers' service links
 * @param features what the parts of the optional features show
 */
public record Diagnosis(
    SortedMap<String, LinkEvidence> links,
    List<Problem> linkProblems,
    List<Supplier<Problem>> differences,
    List<Grace> graces,
    StallStatus stalls,
    ConnectionStatus connections,
    List<FailbackDelay> failbackDelays,
    List<Subnet> peerSubnets,
    PathStatus paths,
    ServiceProbeStatus probes,
    List<PrimaryStatus> primaries,
    FeatureValues features) {
  /** The state before the first step. */
  public static final Diagnosis NONE =
      new Diagnosis(
          Collections.emptySortedMap(),
          List.of(),
          List.of(),
          List.of(),
          StallStatus.NONE,
          ConnectionStatus.NONE,
          List.of(),
          List.of(),
          PathStatus.NONE,
          ServiceProbeStatus.NONE,
          List.of(),
          FeatureValues.NONE);

  /** Returns all problems. The first call may take long. */
  public List<Problem> problems() {
    return Stream.concat(linkProblems.stream(), differences.stream().map(Supplier::get)).toList();
  }
}
