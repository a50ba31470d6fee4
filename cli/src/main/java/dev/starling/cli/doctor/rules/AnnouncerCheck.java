package dev.starling.cli.doctor.rules;

import dev.starling.election.ServiceIp;
import dev.starling.status.cluster.ClusterStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Decides whether the hosts that answered for the service IPs were entitled to. */
public final class AnnouncerCheck {
  private AnnouncerCheck() {}

  /** An IP that was asked for on a link. */
  public record Question(String link, ServiceIp ip) {}

  /**
   * The result of asking.
   *
   * @param answers the MAC addresses that answered each question that was sent, possibly none
   * @param obstacles why a link was not asked
   */
  public record Survey(
      Map<Question, Set<String>> answers, List<String> obstacles, boolean libraryMissing) {}

  /**
   * Which node has which MAC address.
   *
   * @param unidentified the nodes that may answer from a MAC address that is not listed
   * @param owners the owner of each IP; empty without a speaker
   * @param missing the expected peers that are not in the speaker's view
   */
  public record Members(
      Map<String, String> nodeByMac,
      Set<String> unidentified,
      Map<ServiceIp, String> owners,
      List<String> missing) {

    /** Takes the MAC addresses from the nodes' reports. */
    public static Members of(SpeakerView view) {
      Map<String, String> nodeByMac = new HashMap<>();
      Set<String> unidentified = new HashSet<>();
      for (var node : view.cluster().nodes()) {
        var report = node.reported();
        var links = report.links();
        links.forEach(link -> nodeByMac.put(Objects.toString(link.mac(), ""), node.name()));
        if (!node.self() && (links.isEmpty() || links.size() < report.linkCount())) {
          unidentified.add(node.name());
        }
      }
      List<String> missing =
          view.peers().stream()
              .filter(node -> node.expected() && !node.member())
              .map(ClusterStatus.Node::name)
              .toList();
      return new Members(nodeByMac, unidentified, view.owners(), missing);
    }

    /**
     * Takes the MAC addresses that answered for the peers' own addresses.
     *
     * @param running the peers whose speakers were heard
     */
    public static Members of(Survey survey, Map<ServiceIp, String> peers, Set<String> running) {
      Map<String, String> nodeByMac = new HashMap<>();
      survey
          .answers()
          .forEach(
              (question, macs) -> {
                String node = peers.get(question.ip());
                if (node != null) {
                  macs.forEach(mac -> nodeByMac.put(mac, node));
                }
              });
      Set<String> unidentified = new HashSet<>(running);
      // A peer that was identified on one link may have any address on another.
      if (survey.answers().keySet().stream().map(Question::link).distinct().count() == 1) {
        unidentified.removeAll(nodeByMac.values());
      }
      return new Members(nodeByMac, unidentified, Map.of(), List.of());
    }
  }

  /**
   * Judges the answers for {@code ips}.
   *
   * @param total how many service IPs there are, asked for or not
   */
  public static List<Finding> judge(
      Survey survey, Set<ServiceIp> ips, long total, Members members) {
    Map<String, Set<ServiceIp>> wrong = new TreeMap<>();
    Map<String, Set<ServiceIp>> probablePeers = new TreeMap<>();
    Set<ServiceIp> unclear = new TreeSet<>();
    Set<ServiceIp> asked = new HashSet<>();
    survey.answers().entrySet().stream()
        .filter(answer -> ips.contains(answer.getKey().ip()))
        .forEach(
            answer -> {
              Question question = answer.getKey();
              asked.add(question.ip());
              Set<String> macs = new HashSet<>(answer.getValue());
              if (isUnclear(question.ip(), macs, members)) {
                unclear.add(question.ip());
                return;
              }
              List<String> unknown =
                  macs.stream().filter(mac -> !members.nodeByMac().containsKey(mac)).toList();
              if (unknown.size() == 1 && !members.missing().isEmpty()) {
                note(probablePeers, unknown.getFirst(), question);
                macs.remove(unknown.getFirst());
              }
              intruders(question.ip(), macs, members).forEach(host -> note(wrong, host, question));
            });
    List<Finding> found = new ArrayList<>();
    wrong.forEach(
        (who, which) ->
            found.add(
                Topic.ANNOUNCERS.failure(
                    who + " for " + Phrases.some(which) + ".",
                    "On a node, run 'starling doctor' there. On another host, stop the program"
                        + " that announces the IP (keepalived, MetalLB, Cilium), or change the IP.")));
    probablePeers.forEach((who, which) -> found.add(probablePeer(who, which, members)));
    if (!unclear.isEmpty()) {
      found.add(
          Topic.ANNOUNCERS.skipped(
              "One host answers for "
                  + Phrases.some(unclear)
                  + ". It may be the owner, whose MAC address is not known here."));
    }
    survey.obstacles().forEach(obstacle -> found.add(Topic.ANNOUNCERS.skipped(obstacle)));
    String share = asked.size() < total ? asked.size() + " of " + total : "" + asked.size();
    return Topic.ANNOUNCERS.orPass(found, "No other host answers (IPs asked for: " + share + ").");
  }

  private static void note(Map<String, Set<ServiceIp>> answers, String host, Question question) {
    answers
        .computeIfAbsent(host + " answers on " + question.link(), _ -> new TreeSet<>())
        .add(question.ip());
  }

  private static Finding probablePeer(String who, Set<ServiceIp> ips, Members members) {
    return Topic.ANNOUNCERS.warning(
        "%s for %s. It is probably a peer that is missing from this node's view: %s."
            .formatted(who, Phrases.some(ips), Phrases.some(members.missing())),
        "Fix the findings of peer-path and peer-key, then run the doctor again.");
  }

  private static boolean isUnclear(ServiceIp ip, Set<String> macs, Members members) {
    String owner = members.owners().get(ip);
    return macs.size() == 1
        && !members.nodeByMac().keySet().containsAll(macs)
        && (owner == null
            ? !members.unidentified().isEmpty()
            : members.unidentified().contains(owner));
  }

  private static List<String> intruders(ServiceIp ip, Set<String> macs, Members members) {
    String owner = members.owners().get(ip);
    long nodes =
        macs.stream().map(members.nodeByMac()::get).filter(Objects::nonNull).distinct().count();
    List<String> intruders = new ArrayList<>();
    for (String mac : macs) {
      String node = members.nodeByMac().get(mac);
      if (node == null) {
        intruders.add(mac + ", which is not known as a member,");
      } else if (owner == null && nodes > 1) {
        intruders.add("Beside another node, " + node + " (" + mac + ")");
      } else if (owner != null && !owner.equals(node)) {
        intruders.add(node + " (" + mac + "), which is not the owner,");
      }
    }
    return intruders;
  }
}
