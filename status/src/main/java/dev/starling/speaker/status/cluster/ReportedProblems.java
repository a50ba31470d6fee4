package dev.starling.speaker.status.cluster;

import dev.starling.membership.Problem;
import dev.starling.speaker.status.cluster.Disputes.Complaint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Turns the problems that the nodes report into findings that mark only the node at fault. */
final class ReportedProblems {
  private static final String SILENT = "peer_silent";

  /** Each of these keeps a running speaker out of the group. */
  private static final Set<String> KEEPS_OUT =
      Set.of(
          "key_mismatch",
          "cluster_mismatch",
          "clock_offset",
          "udp_blocked_inbound",
          "udp_blocked_outbound",
          "datagrams_altered",
          "other_protocol",
          "node_name_mismatch",
          "duplicate_node_name",
          "peer_not_joined");

  /** The node that reports one of these hears no peer, through its own fault. */
  private static final Set<String> CUTS_OFF = Set.of("bind_link_down", "cannot_bind");

  /** The fault is in an object of the cluster, or in a host that the message names. */
  private static final Set<String> NOT_THE_REPORTER =
      Set.of(
          "address_conflict",
          "unique_needs_observers",
          "fast_withdrawal_waiting",
          "bgp_rejected",
          "assign_contested",
          "assign_settings",
          "pool_faulty",
          "service_pending",
          "service_unadvertised",
          "ip_kept",
          "request_invalid",
          "external_ip",
          "key_secret_missing",
          "key_secret_malformed",
          "key_secret_unwritable",
          "dead_node_annotation_invalid",
          "dead_node_right_missing",
          "dead_node_probe_unanswered",
          "dead_node_marks_paused",
          "unexpected_sender");

  private final String self;
  private final Set<String> absent = new HashSet<>();
  private final Set<String> keptOut = new HashSet<>();
  private final List<Complaint> own = new ArrayList<>();
  private final List<Complaint> aboutPeers = new ArrayList<>();
  private final Map<String, Problem> silences = new HashMap<>();
  private final long reporters;
  private boolean cutOff;

  ReportedProblems(ClusterState state) {
    self = state.status().node();
    Set<String> names = new HashSet<>();
    for (ClusterState.Node node : state.nodes()) {
      names.add(node.name());
      if (node.member() == null) {
        absent.add(node.name());
      }
    }
    reporters = state.nodes().stream().filter(node -> node.report() != null).count();
    for (ClusterState.Node node : state.nodes()) {
      NodeReport report = node.reported();
      cutOff |= node.name().equals(self) && node.state().equals("ISOLATED");
      Stream.concat(report.problems().stream(), report.warnings().stream())
          .forEach(problem -> sort(new Complaint(node.name(), problem), names));
    }
  }

  private void sort(Complaint complaint, Set<String> names) {
    Problem problem = complaint.problem();
    String peer = problem.peer();
    boolean bySelf = complaint.reporter().equals(self);
    // Every member reports a missing share in the same words, also the node that lacks it.
    boolean aboutItself =
        peer.equals(complaint.reporter()) && !problem.cause().startsWith("balance_");
    if (!names.contains(peer) || aboutItself) {
      own.add(complaint);
      cutOff |= bySelf && CUTS_OFF.contains(problem.cause());
    } else if (!absent.contains(peer)) {
      aboutPeers.add(complaint);
    } else if (KEEPS_OUT.contains(problem.cause())) {
      aboutPeers.add(complaint);
      keptOut.add(peer);
    } else if (bySelf && problem.cause().equals(SILENT)) {
      silences.put(peer, problem);
    }
    // Any other complaint about an absent node only repeats that it is absent.
  }

  /** Whether another finding says why the node is not in the cluster. */
  boolean explainsAbsence(String node) {
    return cutOff || keptOut.contains(node);
  }

  /** Returns this speaker's problem that nothing arrives from an absent node. */
  Optional<Problem> silenceOf(String node) {
    return Optional.ofNullable(silences.get(node));
  }

  void addTo(Findings findings) {
    Disputes.settle(aboutPeers).forEach(fault -> add(fault, findings));
    Map<String, Complaint> strangers = new HashMap<>();
    for (Complaint each : own) {
      Problem problem = each.problem();
      String cause = problem.cause();
      String message = problem.message();
      if (cause.equals("unexpected_sender")) {
        Complaint first = strangers.computeIfAbsent(problem.peer(), _ -> each);
        problem = first.problem();
        message = quoted(first);
      }
      boolean blameless = NOT_THE_REPORTER.contains(cause) || isSilentForAll(problem);
      List<String> nodes = blameless ? List.of() : List.of(each.reporter());
      findings.add(Findings.WARNING, cause, nodes, message, problem.remedy());
    }
  }

  /** A witness that answers no node is at fault itself. */
  private boolean isSilentForAll(Problem problem) {
    return problem.cause().equals("witness_silent")
        && reporters > 1
        && own.stream().filter(each -> each.problem().equals(problem)).count() == reporters;
  }

  private void add(Disputes.Fault fault, Findings findings) {
    List<Complaint> all = fault.complaints();
    Complaint told =
        all.stream().filter(it -> it.reporter().equals(self)).findFirst().orElse(all.getFirst());
    List<String> others =
        all.stream()
            .filter(it -> it.reporter().equals(told.reporter()))
            .map(it -> it.problem().peer())
            .filter(peer -> !peer.equals(told.problem().peer()))
            .distinct()
            .toList();
    String message =
        fault.nodes().equals(List.of(told.reporter())) ? told.problem().message() : quoted(told);
    if (!others.isEmpty()) {
      message += " The same holds for " + Findings.listed(others, others.size()) + ".";
    }
    findings.addJoint(told.problem().cause(), fault.nodes(), message, told.problem().remedy());
  }

  /** The message and the remedy say "this host", so they need the name of their reporter. */
  private static String quoted(Complaint complaint) {
    return complaint.reporter() + " reports: " + complaint.problem().message();
  }
}
