package dev.starling.cli.drain;

import dev.starling.cli.drain.DrainResult.Lost;
import dev.starling.cli.drain.DrainResult.Move;
import dev.starling.cli.drain.DrainResult.Outcome;
import dev.starling.cli.feature.CommandFeatures;
import dev.starling.core.cluster.DrainState;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.Plural;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.control.ControlRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Judges how far a move is, from the cluster before the change and the cluster now. */
final class DrainProgress {
  /**
   * The cluster at one moment.
   *
   * @param held the IPs that the node owns or routes
   */
  record Observation(
      ClusterStatus cluster,
      NodeState node,
      Set<String> held,
      Map<String, Announcers> ips,
      Promotions promotions) {
    /** Whether the node drains, and has yet to hand an IP over. */
    boolean isHandingOver() {
      return node.isDraining() && node.isHandingOver();
    }

    long countOf(Predicate<Announcers> test) {
      return ips.values().stream().filter(test).count();
    }
  }

  private final DrainRequest request;
  private final String name;
  private final Observation before;
  private final long acceptedLosses;
  private final boolean cutOff;

  /** A forced drain does not wait for the {@code acceptedLosses} IPs that cannot move. */
  DrainProgress(DrainRequest request, Observation before, long acceptedLosses, boolean cutOff) {
    this.request = request;
    this.name = request.node();
    this.before = before;
    this.acceptedLosses = acceptedLosses;
    this.cutOff = cutOff;
  }

  /** Returns the result if the wait ended now: a timeout while the move is not done. */
  DrainResult judge(Observation now) {
    return request.drain() ? judgeDrain(now) : judgeUndrain(now);
  }

  /** Returns the result of a wait that ends without news from the speaker. */
  DrainResult unknown(String cause) {
    return pending(cause, List.of(), List.of());
  }

  private DrainResult judgeDrain(Observation now) {
    List<Move> moves = moves(before.held, now.held, now);
    List<Lost> lost =
        now.ips.values().stream()
            .filter(ip -> ip.problem() && before.held.contains(ip.ip()) && wasAnnounced(ip))
            .map(ip -> new Lost(ip.ip(), ip.service(), Lost.UNANNOUNCED))
            .toList();

    if (now.node.isDraining()
        && !now.node.isHandingOver()
        && !now.node.failedDemotions().isEmpty()) {
      String summary = "The drain of " + name + " has failed, and no other node was promoted.";
      return new DrainResult(
          Outcome.DEMOTION_FAILED, summary, List.of(), List.of(), 0, now.node.failedDemotions());
    }
    List<String> failures = failedPromotions(now);
    if (now.node.isDraining() && !failures.isEmpty()) {
      String summary =
          "The drain of " + name + " has failed, because onClaim fails on the successor.";
      return new DrainResult(Outcome.PROMOTION_FAILED, summary, List.of(), List.of(), 0, failures);
    }
    List<FeatureDrain.Progress> features =
        CommandFeatures.drains().stream().map(it -> it.ofDrain(changeTo(now))).toList();
    String obstacle = drainObstacle(now, lost.size(), features);
    if (!obstacle.isEmpty()) {
      return pending(obstacle, moves, lost);
    }
    List<String> notes = new ArrayList<>();
    if (!now.node.isMember()) {
      notes.add("The speaker of " + name + " is not a member of the group.");
    }
    if (now.node.sessionsDown() > 0) {
      notes.add(
          name
              + " has "
              + Plural.of(now.node.sessionsDown(), "BGP session")
              + " down. With graceful restart, such a router keeps the routes for up to 2 minutes.");
    }
    long others = now.ips.values().stream().filter(Announcers::problem).count() - lost.size();
    if (others > 0 && cutOff) {
      notes.add(
          "Nodes outside this group may announce " + Plural.of(others, "IP") + "; ask there.");
    } else if (others > 0) {
      notes.add("Even before this command, no node announced " + Plural.of(others, "IP") + ".");
    }
    features.forEach(it -> notes.addAll(it.notes()));
    String more = summaryOf(features);
    String summary =
        before.node.isDraining() && moves.isEmpty() && more.isEmpty()
            ? name + " was already drained."
            : name
                + " is drained: "
                + Plural.of(moves.size(), "IP")
                + " moved"
                + losses(lost)
                + ".";
    return new DrainResult(Outcome.DONE, summary + more, moves, lost, lost.size(), notes);
  }

  private static String losses(List<Lost> lost) {
    return lost.isEmpty() ? "" : ", " + lost.size() + " lost";
  }

  private FeatureDrain.Change changeTo(Observation now) {
    return new FeatureDrain.Change(name, before.ips, now.ips);
  }

  private static Optional<String> obstacleOf(List<FeatureDrain.Progress> features) {
    return features.stream()
        .map(FeatureDrain.Progress::obstacle)
        .filter(Objects::nonNull)
        .findFirst();
  }

  /** Returns the features' sentences, each after a space. */
  private static String summaryOf(List<FeatureDrain.Progress> features) {
    return features.stream()
        .flatMap(it -> it.summary().stream())
        .map(it -> " " + it)
        .collect(Collectors.joining());
  }

  private boolean wasAnnounced(Announcers ip) {
    Announcers was = before.ips.get(ip.ip());
    return was != null && !was.problem();
  }

  private String drainObstacle(Observation now, int lost, List<FeatureDrain.Progress> features) {
    NodeState node = now.node;
    if (node.isMember() && !node.isDraining()) {
      return name + " has not begun to drain";
    }
    if (node.lacksReport()) {
      return name + " does not report its state";
    }
    if (!now.held.isEmpty()) {
      return name + " still announces " + Plural.of(now.held.size(), "IP");
    }
    if (node.isHandingOver() || !node.agreesOnOwned()) {
      return name + " is still handing over; 'starling status' names any obstacle";
    }
    if (node.routes() > 0) {
      return name + " still announces " + Plural.of(node.routes(), "route");
    }
    Optional<String> ofFeature = obstacleOf(features);
    if (ofFeature.isPresent()) {
      return ofFeature.get();
    }
    if (lost > acceptedLosses) {
      return "no node has taken over " + Plural.of(lost, "IP");
    }
    return handedOver(now)
        .filter(ip -> !ip.problem())
        .flatMap(ip -> now.promotions.whyNotPromoted(ip.service(), ip.owner()).stream())
        .findFirst()
        .orElse("");
  }

  /**
   * Returns the IPs with a primary that this drain moves. A command that is repeated after a
   * timeout no longer sees which IPs the node had, and so takes all.
   */
  private Stream<Announcers> handedOver(Observation now) {
    return now.ips.values().stream()
        .filter(ip -> before.held.contains(ip.ip()) || before.node.isDraining())
        .filter(ip -> now.promotions.hasRoles(ip.service()));
  }

  private List<String> failedPromotions(Observation now) {
    return handedOver(now)
        .map(Announcers::service)
        .distinct()
        .filter(service -> now.promotions.primary(service).isEmpty())
        .flatMap(service -> now.promotions.troubles(service, ProblemCode.PROMOTION_FAILED).stream())
        // A node whose own onClaim fails is drained to give the next one a try.
        .filter(trouble -> !trouble.node().equals(name))
        .map(Promotions.Trouble::sentence)
        .distinct()
        .toList();
  }

  private DrainResult judgeUndrain(Observation now) {
    List<String> reasons = now.node.drainReasons();
    if (!reasons.isEmpty() && !reasons.contains(request.reason())) {
      String summary = name + " is still drained by " + String.join(", ", reasons) + ".";
      List<String> remedies = reasons.stream().map(this::remedy).toList();
      return new DrainResult(Outcome.STILL_DRAINED, summary, List.of(), List.of(), 0, remedies);
    }
    List<Move> moves = moves(now.held, before.held, now);
    List<FeatureDrain.Progress> features =
        CommandFeatures.drains().stream().map(it -> it.ofUndrain(changeTo(now))).toList();
    String obstacle = undrainObstacle(now, features);
    if (!obstacle.isEmpty()) {
      return pending(obstacle, moves, List.of());
    }
    List<String> notes = new ArrayList<>();
    long waiting = now.ips.values().stream().filter(Announcers::awaitsFailback).count();
    if (waiting > 0) {
      notes.add(
          "The setting failback keeps "
              + Plural.of(waiting, "IP")
              + " on other nodes until its time has passed, or for good if it is never.");
    }
    if (before.node.isDraining()) {
      CommandFeatures.drains().forEach(it -> notes.addAll(it.returnOfIps(now.cluster, name)));
    }
    if (now.node.routes() == 0 && now.node.sessionsUp() + now.node.sessionsDown() > 0) {
      notes.add(name + " announces no BGP route yet. 'starling why IP' gives the reason.");
    }
    String summary =
        before.node.isDraining() || !moves.isEmpty()
            ? name + " is back in service: " + Plural.of(moves.size(), "IP") + " returned."
            : name + " was not drained.";
    features.forEach(it -> notes.addAll(it.notes()));
    return new DrainResult(Outcome.DONE, summary + summaryOf(features), moves, List.of(), 0, notes);
  }

  private String undrainObstacle(Observation now, List<FeatureDrain.Progress> features) {
    NodeState node = now.node;
    if (!node.isMember()) {
      return "the speaker of " + name + " is not a member of the group";
    }
    if (node.isDraining() || !node.state().equals("ACTIVE")) {
      return name + " is " + (node.isDraining() ? "DRAINING" : node.state());
    }
    long silent =
        now.ips.values().stream()
            .filter(ip -> ip.problem() && now.held.contains(ip.ip()) && wasAnnounced(ip))
            .count();
    if (silent > 0) {
      return name + " does not yet announce " + Plural.of(silent, "IP");
    }
    if (now.countOf(Announcers::awaitsProbes) > 0) {
      return name + " has yet to pass its service probes";
    }
    return obstacleOf(features)
        .orElse(node.agreesOnOwned() ? "" : "the nodes do not yet agree on the owners");
  }

  private String remedy(String reason) {
    return switch (reason) {
      case DrainState.SETTING -> "Remove 'drain: true' from the settings of " + name + ".";
      case ControlRequest.REASON -> "Run 'starling undrain' on " + name + ".";
      case "DRAIN_ANNOTATION" -> "Run 'kubectl starling undrain " + name + "'.";
      case "CORDONED" -> "Run 'kubectl uncordon " + name + "'.";
      case DrainState.MEMBER_TOO_OLD -> "Upgrade the speaker that 'starling status' names.";
      case DrainState.STOPPING -> "The speaker of " + name + " is stopping.";
      default -> "For " + reason + ", see 'kubectl describe node " + name + "'.";
    };
  }

  /** Returns the moves of the announced IPs that are in the first set only. */
  private List<Move> moves(Set<String> in, Set<String> notIn, Observation now) {
    List<Move> moves = new ArrayList<>();
    for (Announcers ip : now.ips.values()) {
      Announcers was = before.ips.get(ip.ip());
      if (was != null && !ip.problem() && in.contains(ip.ip()) && !notIn.contains(ip.ip())) {
        // Beside an owner that stays, only a route has come or gone.
        moves.add(
            was.owner().equals(ip.owner())
                ? new Move(ip.ip(), ip.service(), was.routedBy(), ip.routedBy())
                : new Move(ip.ip(), ip.service(), was.nodes(), ip.nodes()));
      }
    }
    return moves;
  }

  private DrainResult pending(String obstacle, List<Move> moves, List<Lost> lost) {
    String note =
        request.drain()
            ? "The drain stays in force. Repeat the command to wait again, or undrain the node."
            : "The drain is lifted. Repeat the command to wait again.";
    String summary = "The move did not finish in time: " + obstacle + ".";
    return new DrainResult(Outcome.TIMEOUT, summary, moves, lost, lost.size(), List.of(note));
  }
}
