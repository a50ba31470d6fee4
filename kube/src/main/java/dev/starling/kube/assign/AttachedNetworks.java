package dev.starling.kube.assign;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;

/** The networks that this node is attached to. */
@FunctionalInterface
public interface AttachedNetworks {
  /** Returns the host that answers for each address in use. It blocks for a bounded time. */
  Map<ServiceIp, String> probe(List<ServiceIp> ips);
}
