package dev.starling.status.node;

import dev.starling.core.json.JsonField;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The connection to the API server.
 *
 * @param problem why the cluster has no place for this speaker, or empty
 * @param requests by verb
 * @param synced whether every kind has been listed
 * @param writes null if this speaker writes nothing
 */
public record KubernetesStatus(
    boolean connected,
    List<Kind> kinds,
    @JsonField.Limit(200) List<NotAnnounced> notAnnounced,
    int notAnnouncedCount,
    String problem,
    Map<String, Long> requests,
    long snapshots,
    boolean synced,
    @JsonField.OmitNull @Nullable Writes writes) {
  /** The detail of a Service without an advertisement here, which need not be an outage. */
  public static final String LEFT_TO_BGP = "MetalLB's speaker may announce it by BGP";

  /** Why the cluster is not known yet, or has no place for this speaker; empty if all is well. */
  public String obstacle() {
    if (synced) {
      return problem;
    }
    return "the API server has not told yet who else there is"
        + kinds.stream()
            .filter(kind -> !kind.isWatched() && !kind.lastError().isEmpty())
            .map(kind -> ": " + kind.name() + ": " + kind.lastError())
            .findFirst()
            .orElse("");
  }

  /** Like {@link #obstacle}, and also reports a later loss of the connection or of one kind. */
  public String trouble() {
    boolean lost = synced && !connected && problem.isEmpty();
    if (!lost) {
      return obstacle();
    }
    return kinds.stream()
        .filter(Kind::isAnsweredBadly)
        .map(kind -> kind.name() + ": " + kind.lastError())
        .findFirst()
        .orElse("the connection to the API server is lost");
  }

  /** The watch of one kind of object; {@code leftOut} counts from the start. */
  public record Kind(
      String name,
      String state,
      String since,
      long objects,
      long leftOut,
      @JsonField.Ignore long leftOutNow,
      long lists,
      long watches,
      String lastError,
      @JsonField.Ignore boolean answered) {

    public boolean isWatched() {
      return state.equals("watching");
    }

    /** Whether the server responds, with a refusal or with something unlikely. */
    boolean isAnsweredBadly() {
      return state.equals("lost") && answered;
    }
  }

  public record NotAnnounced(String what, String reason, String detail) {}

  /** The writes: {@code attempts} by "kind/result", and {@code dropped} by reason. */
  public record Writes(
      Map<String, Long> attempts,
      Map<String, Long> dropped,
      int waiting,
      boolean failing,
      String lastError,
      String rotation) {}
}
