package dev.starling.status.balance;

import dev.starling.status.why.IpFacts;
import dev.starling.status.why.Prose;
import dev.starling.status.why.Reason;
import dev.starling.status.why.WhyFeature;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts the shares of one balanced IP into sentences.
 *
 * @param viewer the node whose view the division is
 * @param inForce whether the viewer receives the IP's packets
 */
record ShareExplainer(String ip, String viewer, boolean inForce, Division division)
    implements WhyFeature.Servers {
  private static final int GROUPS_MAX = 8;

  /**
   * Takes the view of the first of the {@code receivers} that has sent one, or else that of {@code
   * self}. Returns null if the IP is not balanced.
   */
  static @Nullable ShareExplainer of(
      String ip, String self, List<String> receivers, Map<String, IpFacts> facts) {
    List<String> viewers = new ArrayList<>(receivers);
    viewers.add(self);
    for (String node : viewers) {
      IpFacts known = facts.get(node);
      Division division =
          known == null ? null : known.features().get(BalanceFields.OfAnswer.class).balance();
      if (division != null) {
        return new ShareExplainer(ip, node, receivers.contains(node), division);
      }
    }
    return null;
  }

  @Override
  public SortedSet<String> nodes() {
    return division.nodes();
  }

  @Override
  public void explain(List<String> sentences, BiConsumer<String, Reason> remedy) {
    if (!inForce) {
      sentences.add(
          "The shares in force are not known, so the next ones are as " + viewer + " sees them.");
    }
    String alone = division.alone();
    if (alone.isEmpty()) {
      division.groups().stream().limit(GROUPS_MAX).forEach(it -> sentences.add(shares(it)));
      if (division.groups().size() > GROUPS_MAX) {
        sentences.add("starling status lists the shares of the other services on " + ip + ".");
      }
    } else {
      sentences.add(BalanceReasons.aloneEntry(alone, viewer, division.nodes()).message());
      String who = division.nodes().isEmpty() ? viewer : Prose.list(division.nodes());
      remedy.accept(who, BalanceReasons.alone(alone));
    }
    Map<Reason, List<String>> groups = new LinkedHashMap<>();
    division
        .leftOut()
        .forEach(
            (node, code) ->
                groups
                    .computeIfAbsent(BalanceReasons.leftOut(code), _ -> new ArrayList<>())
                    .add(node));
    groups.forEach(
        (reason, nodes) -> {
          sentences.add(
              Prose.subject(nodes, "gets", "get")
                  + " no new flows because "
                  + reason.clause()
                  + ".");
          remedy.accept(Prose.list(nodes), reason);
        });
  }

  private String shares(Division.Group group) {
    return "%s divides the new flows to %s%s: %s."
        .formatted(
            viewer,
            ip,
            Prose.aside(group.service()),
            BalancedIp.Share.text(BalancedIp.Share.of(group.weights())));
  }

  @Override
  public String partOf(String node) {
    List<String> parts = new ArrayList<>();
    for (Division.Group group : division.groups()) {
      BalancedIp.Share.of(group.weights()).stream()
          .filter(it -> it.node().equals(node))
          .forEach(it -> parts.add(it.percent() + Prose.aside(group.service())));
    }
    if (parts.isEmpty()) {
      return division.leftOut().containsKey(node) ? "gets no new flows" : "";
    }
    return "serves " + Prose.list(parts) + " of the new flows";
  }
}
