package dev.starling.kube.pipeline;

import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceWarning;
import dev.starling.kube.write.rules.Conflict;
import dev.starling.kube.write.rules.Members;
import dev.starling.kube.write.rules.ServiceOwners;
import java.util.Map;
import java.util.Set;

/** Discards what a planner would write to the API server. */
public final class NoRecords implements ClusterRecords {
  @Override
  public void owners(Members members, ServiceOwners ownership) {}

  @Override
  public void ignored(Map<ObjectName, ServiceWarning> annotations) {}

  @Override
  public void conflict(ObjectName service, Conflict conflict) {}

  @Override
  public void needSecrets(Set<ObjectName> secrets) {}
}
