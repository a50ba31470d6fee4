package dev.starling.kube.pipeline;

import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceWarning;
import dev.starling.kube.write.rules.Conflict;
import dev.starling.kube.write.rules.Members;
import dev.starling.kube.write.rules.ServiceOwners;
import java.util.Map;
import java.util.Set;

/** Takes what is to be written to the API server, or read from it. */
public interface ClusterRecords {
  /** Who lives, and who announces which Service. */
  void owners(Members members, ServiceOwners ownership);

  /** The faulty annotations that this speaker warns of. */
  void ignored(Map<ObjectName, ServiceWarning> annotations);

  /** A stranger claims an IP of {@code service}. */
  void conflict(ObjectName service, Conflict conflict);

  /** The password Secrets that this node needs now. */
  void needSecrets(Set<ObjectName> secrets);
}
