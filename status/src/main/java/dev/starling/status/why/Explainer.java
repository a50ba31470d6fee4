package dev.starling.status.why;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Turns the members' answers into the body of {@code /api/why}. A pure function. */
public final class Explainer {
  /** An Event is cut at 1,024 characters, and long node names must not push the remedies out. */
  private static final int WARNING_MAX = 900;

  private final Subject subject;
  private final Viewpoint viewpoint;
  private final List<? extends WhyFeature> features;
  private final String self;
  private final SortedMap<String, NodeAnswer> answers;
  private final SortedMap<String, NodeAnswer.Match> matches = new TreeMap<>();
  private final List<String> mute;
  private final SequencedSet<String> sentences = new LinkedHashSet<>();
  private final SequencedSet<String> remedies = new LinkedHashSet<>();
  private final Set<String> near = new TreeSet<>();
  private final List<IpExplainer> ips = new ArrayList<>();
  private String summary = "";
  private boolean tooEarly;

  /** Whether the Service gets no traffic, even if its IP is announced for another one. */
  private boolean unserved;

  /** Whether the Service has no IP for a reason that the allocator reports. */
  private boolean refused;

  private Explainer(
      Subject subject,
      Viewpoint viewpoint,
      SortedMap<String, NodeAnswer> answers,
      List<? extends WhyFeature> features) {
    this.subject = subject;
    this.features = features;
    this.viewpoint = viewpoint;
    self = viewpoint.self();
    this.answers = answers;
    answers.forEach((node, answer) -> matches.compute(node, (_, _) -> answer.match()));
    mute =
        viewpoint.members().stream().filter(node -> !answers.containsKey(node)).sorted().toList();
  }

  /** {@code answers} has each {@link NodeAnswer} by node, the asked speaker's included. */
  public static Explanation of(
      Subject subject,
      Viewpoint viewpoint,
      SortedMap<String, NodeAnswer> answers,
      List<? extends WhyFeature> features) {
    return new Explainer(subject, viewpoint, answers, features).explainAll();
  }

  /** Returns the causes and remedies as one text; empty unless the Service needs a Warning. */
  public static String warning(
      Subject service,
      Viewpoint viewpoint,
      SortedMap<String, NodeAnswer> answers,
      List<? extends WhyFeature> features) {
    return new Explainer(service, viewpoint, answers, features).composeWarning();
  }

  private String composeWarning() {
    if (!matches.containsKey(self)) {
      return "";
    }
    explain(new TreeSet<>(List.of(subject.text())));
    if (isAnnounced() || isUnconfirmed() || tooEarly || refused) {
      return "";
    }
    SequencedSet<String> parts = new LinkedHashSet<>(List.of(summary));
    parts.addAll(sentences);
    for (IpExplainer ip : ips) {
      if (!unserved && ip.isPlanned() && !ip.isAnnounced()) {
        parts.addAll(ip.sentences());
        remedies.addAll(ip.remedies());
        if (!viewpoint.quorum()) {
          parts.addFirst(cutOff());
        }
      }
    }
    String causes = parts.stream().map(Explainer::closed).collect(Collectors.joining(" "));
    String advice = String.join(" ", remedies);
    int room = Math.max(WARNING_MAX / 2, WARNING_MAX - advice.length());
    String head = causes.length() <= room ? causes : causes.substring(0, room) + "...";
    return advice.isEmpty() ? "" : head + " " + advice;
  }

  /** Adds a missing full stop, except to the JSON of a command, which users paste. */
  private static String closed(String sentence) {
    return sentence.endsWith(".") || sentence.endsWith("}'") ? sentence : sentence + ".";
  }

  private String cutOff() {
    return self + " has no quorum, so this is only the view of its own side.";
  }

  private Explanation explainAll() {
    SortedSet<String> names = new TreeSet<>();
    matches.values().forEach(it -> it.services().forEach(s -> names.add(s.name())));
    boolean found = !names.isEmpty() && (subject.ip() != null || names.size() == 1);
    if (found) {
      explain(names);
      if (viewpoint.starting() && (!viewpoint.quorum() || !mute.isEmpty()) && lacksAnnouncer()) {
        // The nodes that this speaker has not heard yet may announce the IPs.
        ips.clear();
        sentences.clear();
        remedies.clear();
        explainStart();
      }
      qualify();
    } else if (names.isEmpty() && subject.isMalformedIp()) {
      summary = subject.text() + " is not an IP address.";
      remedies.add("Give an IP, such as 192.0.2.10 or 2001:db8::10, or the name of a service.");
    } else if (names.isEmpty() && isNode()) {
      summary = "%s is a node; see starling status --node %1$s.".formatted(subject.text());
    } else {
      unknown(names);
      qualify();
    }
    if (!mute.isEmpty()) {
      sentences.add(
          Prose.subject(mute, "has", "have")
              + " not answered: the release is too old for this question, or the reply was late.");
    }
    return new Explanation(
        subject.text(),
        self,
        found,
        isAnnounced(),
        tooEarly || isUnconfirmed(),
        summary,
        List.copyOf(sentences),
        List.copyOf(remedies),
        List.copyOf(near),
        mute,
        ips.stream().map(IpExplainer::result).toList());
  }

  private boolean lacksAnnouncer() {
    return !unserved && ips.stream().anyMatch(ip -> ip.isPlanned() && !ip.isAnnounced());
  }

  private boolean isAnnounced() {
    return !unserved && !ips.isEmpty() && ips.stream().allMatch(IpExplainer::isAnnounced);
  }

  /** One IP that is known to be unannounced settles the question. */
  private boolean isUnconfirmed() {
    return !unserved
        && ips.stream().anyMatch(IpExplainer::isUnconfirmed)
        && ips.stream().allMatch(ip -> ip.isAnnounced() || ip.isUnconfirmed());
  }

  /** Without a quorum, the limit of the answer comes before the answer. */
  private void qualify() {
    if (viewpoint.quorum() || tooEarly) {
      return;
    }
    if (ips.stream().noneMatch(ip -> ip.sentences().contains(summary))) {
      sentences.addFirst(summary);
    }
    summary = cutOff();
    remedies.addFirst("Ask on another node too, and read the problems in starling status.");
  }

  private boolean isNode() {
    return subject.ip() == null && viewpoint.nodes().contains(subject.text());
  }

  private void explainStart() {
    tooEarly = true;
    remedies.add("Ask again in a few seconds. If this lasts, read starling status.");
    summary = "The speaker of " + self + " is still starting and cannot tell yet.";
  }

  private void unknown(SortedSet<String> names) {
    if (names.isEmpty() && viewpoint.starting()) {
      explainStart();
      return;
    }
    near.addAll(names);
    if (names.isEmpty()) {
      answers.values().stream()
          .map(NodeAnswer::near)
          .filter(Objects::nonNull)
          .forEach(near::addAll);
      String kind = subject.ip() == null ? "a service named " : "a service with the IP ";
      summary = "No speaker that answered knows " + kind + subject.text() + ".";
      remedies.add("Add it to services on hosts; on Kubernetes, see kubectl get services -A.");
    } else {
      summary = "Several services are named " + subject.text() + ".";
      remedies.add("Ask for one of them by its full name.");
    }
    if (!near.isEmpty()) {
      sentences.add("Similar names: " + Prose.list(near) + ".");
    }
  }

  private void explain(SortedSet<String> names) {
    Map<String, SortedMap<String, IpFacts>> byIp = new LinkedHashMap<>();
    matches.forEach(
        (node, match) -> {
          for (IpFacts facts : match.ips()) {
            byIp.computeIfAbsent(facts.ip(), _ -> new TreeMap<>()).put(node, facts);
          }
        });
    byIp.forEach((ip, facts) -> ips.add(new IpExplainer(ip, self, facts, mute, features)));
    names.forEach(this::service);
    if (lacksPlan() && sentences.isEmpty() && viewpoint.starting()) {
      explainStart();
    } else {
      summary = summaryOf(names);
    }
    sentences.remove(summary);
    List<String> unaware =
        answers.keySet().stream().filter(node -> !matches.containsKey(node)).toList();
    if (!unaware.isEmpty() && !isOnlyTheAllocators()) {
      sentences.add(Prose.subject(unaware, "does", "do") + " not know " + subject.text() + ".");
      remedies.add("Give all hosts the same services; on Kubernetes, check their API connection.");
    }
    long count = matches.values().stream().mapToLong(NodeAnswer.Match::ipCount).max().orElse(0);
    if (count > ips.size()) {
      sentences.add(
          "This covers " + ips.size() + " of its " + count + " IPs; ask for others by IP.");
    }
  }

  /** Only the allocator reads a Service of another type, for its external IPs. */
  private boolean isOnlyTheAllocators() {
    return matches.values().stream()
        .flatMap(match -> match.services().stream())
        .allMatch(service -> service.plan() == null && service.finding() != null);
  }

  private boolean lacksPlan() {
    return unserved || ips.stream().noneMatch(IpExplainer::isPlanned);
  }

  private String summaryOf(SortedSet<String> names) {
    if (lacksPlan()) {
      return sentences.stream().findFirst().orElse("No node announces " + subject.text() + " yet.");
    }
    if (ips.size() == 1) {
      return ips.getFirst().sentences().getFirst();
    }
    long announced = ips.stream().filter(IpExplainer::isAnnounced).count();
    long unconfirmed = ips.stream().filter(IpExplainer::isUnconfirmed).count();
    String open = Prose.aside(unconfirmed == 0 ? "" : unconfirmed + " unconfirmed");
    return "%s of %s IPs of %s are announced%s."
        .formatted(announced, ips.size(), names.first(), open);
  }

  private void service(String name) {
    Map<String, NodeAnswer.Service> known = new LinkedHashMap<>();
    matches.forEach(
        (node, match) ->
            match.services().stream()
                .filter(it -> it.name().equals(name))
                .forEach(it -> known.put(node, it)));
    NodeAnswer.Plan plan = known.getOrDefault(self, known.values().iterator().next()).plan();
    NodeAnswer.Kept kept = plan == null ? null : plan.kept();
    if (plan != null && kept != null && plan.withheld().equals("ipYielded")) {
      // The allocator does not know of the other machine, and would advise restoring the pool.
      sentences.add(kept.message());
      remedies.add(kept.remedy());
      return;
    }
    for (NodeAnswer.Service service : known.values()) {
      NodeAnswer.Finding finding = service.finding();
      if (finding != null) {
        refused = ips.isEmpty();
        Reason reason = KubernetesReasons.finding(finding.cause());
        sentences.add("The allocator reports on " + name + " that " + reason.clause() + ".");
        sentences.add(finding.message());
        remedies.add(reason.remedy());
      }
      NodeAnswer.Allocator allocator = service.allocator();
      if (ips.isEmpty() && allocator != null && !allocator.waitingFor().isEmpty()) {
        sentences.add("The allocator is waiting: " + allocator.waitingFor() + ".");
        remedies.add("Remove what the allocator waits for.");
      }
    }
    if (plan != null) {
      withheld(name, plan);
      List<String> cordoned = Objects.requireNonNullElse(plan.cordoned(), List.of());
      ips.forEach(ip -> ip.cordon(cordoned));
    }
    if (kept != null) {
      sentences.add(kept.message());
      remedies.add(kept.remedy());
    }
  }

  private void withheld(String name, NodeAnswer.Plan plan) {
    String code = plan.withheld();
    boolean routed = ips.stream().anyMatch(IpExplainer::isPlanned);
    // A Service that only routers reach lacks an advertisement for layer 2 by design.
    if (code.isEmpty()
        || (routed && code.equals("noMatchingAdvertisement"))
        || (code.equals("noIPAllocated") && !remedies.isEmpty())) {
      return;
    }
    boolean withdrawn =
        code.equals("noMatchingAdvertisement") && KubernetesReasons.isWithdrawal(plan.detail());
    Reason reason =
        withdrawn ? KubernetesReasons.withdrawal(plan.detail()) : KubernetesReasons.service(code);
    String detail = withdrawn ? "" : Prose.aside(plan.detail());
    unserved =
        subject.ip() == null && (code.equals("ipTaken") || code.equals("noServableEndpoint"));
    sentences.add(name + " is not announced because " + reason.clause() + detail + ".");
    remedies.add(reason.remedy());
    if (routed && !isAnnounced()) {
      return; // The exclusions are those of layer 2. The routes have their own.
    }
    Map<Reason, List<String>> groups = new LinkedHashMap<>();
    Map<String, String> excluded = plan.excluded();
    if (excluded != null && code.equals("noCandidate")) {
      excluded.forEach(
          (node, why) ->
              groups
                  .computeIfAbsent(KubernetesReasons.node(why), _ -> new ArrayList<>())
                  .add(node));
    }
    groups.forEach(
        (why, nodes) -> {
          sentences.add(
              Prose.subject(nodes, "is", "are") + " excluded because " + why.clause() + ".");
          remedies.add(Prose.list(nodes) + ": " + why.remedy());
        });
  }
}
