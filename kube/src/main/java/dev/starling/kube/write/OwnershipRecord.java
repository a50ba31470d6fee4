package dev.starling.kube.write;

import dev.starling.core.Owners;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.Candidate;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceVerdict;
import dev.starling.kube.write.rules.OwnedService;
import dev.starling.kube.write.rules.Owner;
import dev.starling.kube.write.rules.ServiceOwners;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts the owners of IPs into the owners of Services, for the status objects and Events.
 *
 * <p>The core elects an owner for each IP, and knows nothing of Kubernetes. An operator asks about
 * a Service: which node announces {@code shop/web}, and if none does, why not? This class joins the
 * election's result with the plan's verdict on each Service. A Service with two IPs has the owner
 * of its deciding IP. One that the plan withholds, or that no node can announce, gets the reason.
 * When {@code shop/web} moves from n1 to n2, the previous result supplies "before on n1".
 *
 * <p>Without it, the writer would not know which Services to write for, and an unannounced Service
 * would get no Warning. {@code OwnershipRecordTest} has the cases.
 */
public final class OwnershipRecord {
  private OwnershipRecord() {}

  /**
   * Returns the owner of each Service, or why it has none.
   *
   * @param uids the Services' UIDs; a Service without one is omitted
   * @param before the previous result, which supplies the previous owners
   */
  public static ServiceOwners of(
      SortedMap<ObjectName, ServiceVerdict> verdicts,
      SortedMap<ObjectName, String> uids,
      Owners owners,
      @Nullable ServiceOwners before) {
    SortedMap<ObjectName, OwnedService> services = new TreeMap<>();
    verdicts.forEach(
        (name, verdict) -> {
          String uid = uids.get(name);
          if (uid == null) {
            return;
          }
          switch (verdict) {
            case ServiceVerdict.Announced announced ->
                services.put(name, owned(uid, announced, owners, lastOwner(before, name)));
            case ServiceVerdict.Withheld withheld -> services.put(name, withheld(uid, withheld));
          }
        });
    return new ServiceOwners(services);
  }

  /**
   * Returns the record in which exactly the Services of {@code warnings} have failed, unless they
   * have an owner.
   *
   * @param uids also of the Services that only routers reach, which {@code plain} lacks
   * @param warnings the cause and the remedy, by {@code namespace/name}
   */
  public static ServiceOwners warned(
      ServiceOwners plain, Map<ObjectName, String> uids, Map<String, String> warnings) {
    SortedMap<ObjectName, OwnedService> services = new TreeMap<>(plain.services());
    SortedSet<String> none = Collections.emptySortedSet();
    uids.forEach(
        (name, uid) -> {
          OwnedService service = services.get(name);
          if (service != null && service.owner() instanceof Owner.Node) {
            return;
          }
          String text = warnings.get(name.toString());
          if (text != null) {
            List<String> ips = service == null ? List.of() : service.ips();
            services.put(
                name,
                new OwnedService(uid, ips, none, new Owner.Nobody(text, /* failure= */ true)));
          } else if (service != null && service.owner() instanceof Owner.Nobody(String why, _)) {
            services.put(
                name,
                new OwnedService(
                    uid, service.ips(), none, new Owner.Nobody(why, /* failure= */ false)));
          }
        });
    return new ServiceOwners(services);
  }

  /** Returns the announced Services that have {@code ip}, which must be in canonical form. */
  public static List<ObjectName> having(SortedMap<ObjectName, ServiceVerdict> verdicts, String ip) {
    List<ObjectName> names = new ArrayList<>();
    verdicts.forEach(
        (name, verdict) -> {
          if (verdict instanceof ServiceVerdict.Announced announced
              && announced.ips().stream().anyMatch(each -> each.text().equals(ip))) {
            names.add(name);
          }
        });
    return names;
  }

  private static OwnedService owned(
      String uid, ServiceVerdict.Announced service, Owners owners, @Nullable Owner last) {
    List<String> ips = service.ips().stream().map(ServiceIp::text).toList();
    ServiceIp key = service.decidingIp();
    String owner = owners.byIp().get(key);
    if (owner == null) {
      boolean linkless = owners.linkless().contains(key);
      String why =
          linkless
              ? "none of the listed interfaces is usable on any eligible node"
              : "no node may announce it now";
      return new OwnedService(
          uid, ips, Collections.emptySortedSet(), new Owner.Nobody(why, linkless));
    }
    String previous = last instanceof Owner.Node(String name, _, _) ? name : "";
    // An unchanged owner keeps its recorded cause and predecessor.
    Owner now =
        last instanceof Owner.Node node && node.name().equals(owner)
            ? node
            : new Owner.Node(owner, "", previous);
    return new OwnedService(uid, ips, interfaces(service.candidates().get(owner)), now);
  }

  private static OwnedService withheld(String uid, ServiceVerdict.Withheld withheld) {
    String why = withheld.reason().word();
    String text = withheld.text().isEmpty() ? why : why + " (" + withheld.text() + ")";
    return new OwnedService(
        uid,
        List.of(),
        Collections.emptySortedSet(),
        new Owner.Nobody(text, withheld.reason().isFault()));
  }

  private static SortedSet<String> interfaces(@Nullable Candidate candidate) {
    SortedSet<String> named = candidate == null ? null : candidate.interfaces();
    return named == null ? Collections.emptySortedSet() : named;
  }

  private static @Nullable Owner lastOwner(@Nullable ServiceOwners before, ObjectName name) {
    OwnedService known = before == null ? null : before.services().get(name);
    return known == null ? null : known.owner();
  }
}
