package dev.starling.status.egress;

import dev.starling.core.json.JsonField;
import dev.starling.status.node.NodeStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The field that egress adds to {@code /status}.
 *
 * @param egress the Services that have Pods on this node, or a fault here
 */
public record EgressFields(
    @JsonField.After("connections") @JsonField.OmitEmpty List<Service> egress) {
  /**
   * One Service's egress on this node.
   *
   * @param pods the number of Pods whose addresses the rules know
   * @param startingPods the number of those that wait for the kubelet to report their addresses
   * @param sourcePorts those of new connections, such as {@code 49152-65535}
   * @param state {@code working}, {@code starting} or {@code failing}
   * @param problem a sentence on the worst fault; it may be set while new connections work
   */
  public record Service(
      String service,
      List<String> ips,
      int pods,
      int startingPods,
      @JsonField.OmitNull @Nullable String sourcePorts,
      String state,
      @JsonField.OmitNull @Nullable String problem,
      @JsonField.OmitNull @Nullable String remedy) {
    public static final String WORKING = "working";
    public static final String STARTING = "starting";
    public static final String FAILING = "failing";
  }

  public static List<Service> in(NodeStatus status) {
    return status.features().get(EgressFields.class).egress();
  }
}
