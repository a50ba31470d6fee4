package dev.starling.status.gateway;

import dev.starling.core.json.JsonField;
import dev.starling.core.step.problems.gateway.GatewayProblem;
import dev.starling.status.feature.StatusFeature;
import dev.starling.status.why.IpFacts;
import dev.starling.status.why.IpQuestion;
import org.jspecify.annotations.Nullable;

/**
 * Has {@code why} warn that a node announces an IP, but cannot send the replies through the
 * service's {@code gateway}. The IP would otherwise look healthy while clients behind a router get
 * no reply.
 */
public final class GatewayStatusFeature implements StatusFeature {
  /** The message of the member's problem. Only a member that announces the IP sends it. */
  record Facts(@JsonField.After("conflict") @JsonField.OmitNull @Nullable String gatewayFault) {}

  @Override
  public @Nullable Record facts(IpQuestion question) {
    if (!question.receives()) {
      return null;
    }
    return question
        .problem(it -> it.is(GatewayProblem.GATEWAY_UNREACHABLE))
        .map(it -> new Facts(IpQuestion.cut(it.message())))
        .orElse(null);
  }

  @Override
  public @Nullable Warning warning(String node, IpFacts ofNode) {
    String fault = ofNode.features().get(Facts.class).gatewayFault();
    return fault == null
        ? null
        : new Warning(
            "Routed clients may get no reply from " + node + ". " + fault,
            "Correct the gateway; starling status there has the remedy.");
  }
}
