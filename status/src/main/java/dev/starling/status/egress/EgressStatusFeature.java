package dev.starling.status.egress;

import dev.starling.core.json.JsonField;
import dev.starling.status.feature.StatusFeature;
import dev.starling.status.why.IpFacts;
import dev.starling.status.why.IpQuestion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Has {@code why} say on which nodes Pods send from an IP, and what keeps them from it. */
public final class EgressStatusFeature implements StatusFeature {
  private static final int NODES_NAMED = 8;

  /** A member's facts about an IP; {@code egress} is null if it has nothing to do with that. */
  record Facts(@JsonField.After("conflict") @JsonField.OmitNull @Nullable OfIp egress) {}

  /** {@code pods} counts only those whose egress works. The texts are empty without a fault. */
  record OfIp(int pods, String problem, String remedy) {}

  @Override
  public @Nullable Record facts(IpQuestion question) {
    List<EgressFields.Service> services =
        EgressFields.in(question.node()).stream()
            .filter(it -> it.ips().contains(question.ip().text()))
            .toList();
    if (services.isEmpty()) {
      return null;
    }
    int pods = 0;
    String problem = "";
    String remedy = "";
    for (EgressFields.Service each : services) {
      pods += each.state().equals(EgressFields.Service.WORKING) ? each.pods() : 0;
      if (problem.isEmpty() && each.problem() != null && each.remedy() != null) {
        problem = IpQuestion.cut(each.problem());
        remedy = each.remedy();
      }
    }
    return new Facts(new OfIp(pods, problem, remedy));
  }

  @Override
  public @Nullable String detail(String ip, Map<String, IpFacts> facts) {
    List<String> nodes = new ArrayList<>();
    facts.forEach(
        (node, ofNode) -> {
          OfIp egress = ofNode.features().get(Facts.class).egress();
          if (egress != null && egress.pods() > 0) {
            nodes.add(egress.pods() + " on " + node);
          }
        });
    if (nodes.isEmpty()) {
      return null;
    }
    int more = nodes.size() - NODES_NAMED;
    return "Pods send from %s: %s%s."
        .formatted(
            ip,
            String.join(", ", nodes.subList(0, Math.min(nodes.size(), NODES_NAMED))),
            more > 0 ? ", and others on " + more + " more" : "");
  }

  @Override
  public @Nullable Warning warning(String node, IpFacts ofNode) {
    OfIp egress = ofNode.features().get(Facts.class).egress();
    return egress == null || egress.problem().isEmpty()
        ? null
        : new Warning(egress.problem(), egress.remedy());
  }
}
