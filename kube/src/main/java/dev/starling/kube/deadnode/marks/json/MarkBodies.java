package dev.starling.kube.deadnode.marks.json;

import dev.starling.kube.client.json.JsonBody;
import dev.starling.kube.deadnode.marks.rules.Action;
import dev.starling.kube.deadnode.marks.rules.PodRef;
import java.time.Instant;
import java.util.List;

/** The bodies of the requests for marking. */
public final class MarkBodies {

  /** The reason in a marked Pod's condition. The admission policy allows no other. */
  public static final String REASON = "StarlingDeadNode";

  private static final int EVENT_PREFIX_MAX = 200;

  private MarkBodies() {}

  /** Returns a strategic merge patch of one condition. The uid makes it fail on another Pod. */
  public static String mark(Action.Mark mark, String speaker, Instant now) {
    var condition =
        JsonBody.of("type", "Ready")
            .with("status", "False")
            .with("reason", REASON)
            .with("message", "The speaker on " + speaker + " finds node " + mark.node() + " dead.")
            .with("lastTransitionTime", now);
    return JsonBody.of("metadata", JsonBody.of("uid", mark.pod().uid()))
        .with("status", JsonBody.of("conditions", List.of(condition)))
        .text();
  }

  /** Returns an Event on a Pod. */
  public static String event(Action.PodEvent event, String speaker, Instant now) {
    PodRef pod = event.pod();
    var metadata = JsonBody.of("generateName", JsonBody.cut(pod.name(), EVENT_PREFIX_MAX) + "-");
    var involved =
        JsonBody.ofKind("v1", "Pod")
            .with("namespace", pod.namespace())
            .with("name", pod.name())
            .with("uid", pod.uid());
    String type = event.warning() ? "Warning" : "Normal";
    return JsonBody.event(metadata, involved, event.reason(), type, event.message(), speaker)
        .occurred(1, now, now)
        .text();
  }

  /** Returns a SelfSubjectAccessReview for patching {@code pods/status} in a namespace. */
  public static String review(String namespace) {
    var attributes =
        JsonBody.of("verb", "patch")
            .with("resource", "pods")
            .with("subresource", "status")
            .with("namespace", namespace);
    return JsonBody.ofKind("authorization.k8s.io/v1", "SelfSubjectAccessReview")
        .with("spec", JsonBody.of("resourceAttributes", attributes))
        .text();
  }
}
