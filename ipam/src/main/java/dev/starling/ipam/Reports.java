package dev.starling.ipam;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.ipam.model.EventNotice;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.ipam.rules.ServiceDecision;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The findings, and the Events that tell the user of them and of each assignment. */
final class Reports {
  private static final int OUTBOX_MAX = 4_096;
  private static final int MESSAGE_MAX = 1_000;

  /** The API server drops an Event after an hour, and a Service may be pending for longer. */
  static final long REPEAT_NANOS = Duration.ofMinutes(50).toNanos();

  private record Told(AssignmentFinding finding, long nanos) {}

  private final SortedMap<ServiceKey, Told> findings = new TreeMap<>();
  private final Map<ServiceKey, List<String>> ignored = new HashMap<>();

  /** The latest Event for each object and reason, oldest first. */
  private final LinkedHashMap<List<String>, EventNotice> outbox = new LinkedHashMap<>();

  /** Records a finding, and posts it unless the user has it. Returns when to repeat it. */
  long refused(Service service, ServiceDecision.Refuse refusal, long nowNanos) {
    String text = refusal.text();
    text = text.length() > MESSAGE_MAX ? text.substring(0, MESSAGE_MAX) + "..." : text;
    var finding = new AssignmentFinding(service.key(), refusal.cause(), service.isPending(), text);
    Told told = findings.get(service.key());
    if (told == null || !told.finding.equals(finding) || nowNanos - told.nanos >= REPEAT_NANOS) {
      told = new Told(finding, nowNanos);
      findings.put(service.key(), told);
      post(EventNotice.about(service, !isHarmless(refusal.cause()), refusal.eventReason(), text));
    }
    return isHarmless(refusal.cause()) ? Long.MAX_VALUE : told.nanos + REPEAT_NANOS;
  }

  private static boolean isHarmless(AssignmentFinding.Cause cause) {
    return cause == AssignmentFinding.Cause.FAMILY_MISSING
        || cause == AssignmentFinding.Cause.FOREIGN;
  }

  /** Posts those Warnings about ignored annotations that the Service has not got yet. */
  void ignored(Service service, List<String> warnings) {
    List<String> told =
        warnings.isEmpty() ? ignored.remove(service.key()) : ignored.put(service.key(), warnings);
    warnings.stream()
        .filter(text -> told == null || !told.contains(text))
        .forEach(text -> post(EventNotice.about(service, true, EventNotice.IGNORED, text)));
  }

  void forget(ServiceKey key) {
    resolved(key);
    ignored.remove(key);
  }

  void resolved(ServiceKey key) {
    findings.remove(key);
  }

  /** Posts the Events of a write to {@code before}. */
  void written(Service before, ServiceDecision.Write write) {
    resolved(before.key());
    ServiceDecision.Withdrawal withdrawal = write.withdrawal();
    List<ServiceIp> lost = before.ips().stream().filter(ip -> !write.ips().contains(ip)).toList();
    if (withdrawal != null && !lost.isEmpty()) {
      String text = "Withdrew " + lost + ": " + withdrawal.why();
      post(EventNotice.about(before, false, "ClearAssignment", text));
    }
    if (before.ips().containsAll(write.ips())) {
      return;
    }
    String text = "Assigned IP " + write.ips() + " from pool " + write.pool();
    post(EventNotice.about(before, false, "IPAllocated", text));
    List<String> deprecated =
        before.annotations().keySet().stream()
            .filter(name -> name.startsWith(Annotations.OLD_PREFIX))
            .filter(
                name -> Annotations.READ.contains(name) && !name.endsWith(Annotations.FROM_POOL))
            .sorted()
            .toList();
    if (!deprecated.isEmpty()) {
      String advice = "The annotations " + deprecated + " work, but MetalLB's current prefix is ";
      post(EventNotice.about(before, true, "deprecatedAnnotation", advice + Annotations.PREFIX));
    }
  }

  void assignedInUse(Service service, ServiceIp ip, String host) {
    String text =
        "The Service was assigned %s on request, but another host answers for it: %s."
                .formatted(ip, host)
            + " If that is a Starling node whose pool is deleted, it yields within seconds."
            + " Otherwise remove the address from that host, or request another IP";
    post(EventNotice.about(service, true, "AddressInUse", text));
  }

  /** Returns whether a Service waits for an address to become free. */
  boolean hasShortage() {
    return findings.values().stream()
        .map(told -> told.finding.cause())
        .anyMatch(
            Set.of(AssignmentFinding.Cause.NO_ADDRESS, AssignmentFinding.Cause.FAMILY_MISSING)
                ::contains);
  }

  void post(EventNotice notice) {
    String topic = notice.reason().equals(EventNotice.IGNORED) ? notice.message() : notice.reason();
    outbox.putLast(List.of(notice.namespace(), notice.name(), topic), notice);
    if (outbox.size() > OUTBOX_MAX) {
      outbox.pollFirstEntry();
    }
  }

  void send(Calls calls) {
    while (!outbox.isEmpty() && calls.hasRoomInBackground()) {
      calls.call(new Request.Post(outbox.pollFirstEntry().getValue()), _ -> {});
    }
  }

  List<AssignmentFinding> findings() {
    return findings.values().stream().map(Told::finding).toList();
  }

  void forgetFindings() {
    findings.clear();
  }
}
