package dev.starling.kube.write;

import dev.starling.kube.client.ApiCalls;
import dev.starling.kube.client.ApiReply;
import dev.starling.kube.write.rules.AnnouncingProtocol;
import dev.starling.kube.write.rules.ServiceEvent;
import dev.starling.kube.write.rules.StatusContent;
import dev.starling.kube.write.rules.Write;
import dev.starling.kube.write.rules.WriteOutcome;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Sends one {@link Write} to the API server, and turns the reply into a {@link WriteOutcome}. It
 * blocks, and never retries; the caller's rules decide that.
 *
 * <p>The same HTTP status means different things for different writes, and only this class knows
 * which request it answers. A 404 to an apply means that the CRD is missing, and a 404 to a
 * deletion is a success. "Already exists" for an Event means that an earlier attempt arrived, and
 * only its reply was lost. Without these distinctions the writer would retry finished writes, or
 * give up on ones that are still needed. {@code WriteExchangeTest#anAnswerHasItsMeaning} has the
 * table.
 */
public final class WriteExchange {
  private static final WriteOutcome REFUSED = new WriteOutcome.Refused("");
  private static final WriteOutcome CONFLICTED = new WriteOutcome.Conflicted("");
  private static final WriteOutcome NOT_SERVED = new WriteOutcome.NotServed("");
  private static final WriteOutcome DELETED = new WriteOutcome.Deleted();

  private final WriterPlace place;
  private final AnnouncingProtocol protocol;
  private final String statuses;
  private final ApiCalls api;
  private final Requests requests;
  private final InstantSource clock;
  private final Supplier<String> newKey;

  /**
   * Creates an exchange for layer 2.
   *
   * @param node this speaker's node
   * @param newKey generates a new key for each write to the Secret
   */
  public WriteExchange(
      String node, WriterPlace place, ApiCalls api, InstantSource clock, Supplier<String> newKey) {
    this(node, place, AnnouncingProtocol.LAYER2, api, clock, newKey);
  }

  /** An exchange for the status objects of one protocol. */
  public WriteExchange(
      String node,
      WriterPlace place,
      AnnouncingProtocol protocol,
      ApiCalls api,
      InstantSource clock,
      Supplier<String> newKey) {
    this.protocol = protocol;
    statuses = protocol.resource() + ".metallb.io";
    this.place = place;
    this.api = api;
    this.clock = clock;
    this.newKey = newKey;
    requests = new Requests(node, place, protocol);
  }

  AnnouncingProtocol protocol() {
    return protocol;
  }

  /** Returns the wall-clock time. */
  Instant now() {
    return clock.instant();
  }

  /** Attempts a write once, without retrying. */
  public WriteOutcome perform(Write write, long nowNanos) {
    try {
      return switch (write) {
        case Write.ApplyStatus(StatusContent content) -> apply(content);
        case Write.ApplyBgpStatus(StatusContent content) -> apply(content);
        case Write.DeleteStatus(String name, String uid) -> delete(name, uid);
        case Write.PostEvent(_, ServiceEvent event) -> post(event, nowNanos);
        case Write.RotateKey(String resourceVersion) -> rotate(resourceVersion);
      };
    } catch (IOException e) {
      return new WriteOutcome.Unreachable(
          Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName()));
    }
  }

  /**
   * Writes the object, and then its status, which is a subresource. A 404 in the second step means
   * that someone has deleted the object in between, so it counts as a conflict and both steps are
   * repeated.
   */
  private WriteOutcome apply(StatusContent content) throws IOException {
    WriteOutcome object =
        WriteReplies.outcome(
            api.send(requests.applyObject(content)),
            rule("create and patch " + statuses),
            new WriteReplies.Meaning(NOT_SERVED, CONFLICTED));
    if (!(object instanceof WriteOutcome.Written)) {
      return object;
    }
    return WriteReplies.outcome(
        api.send(requests.applyStatus(content)),
        rule("patch " + statuses + "/status"),
        new WriteReplies.Meaning(CONFLICTED, CONFLICTED));
  }

  private WriteOutcome delete(String name, String uid) throws IOException {
    WriteOutcome outcome =
        WriteReplies.outcome(
            api.send(requests.deleteObject(name, uid)),
            rule("delete " + statuses),
            new WriteReplies.Meaning(DELETED, CONFLICTED));
    return outcome instanceof WriteOutcome.Written ? DELETED : outcome;
  }

  private WriteOutcome post(ServiceEvent event, long nowNanos) throws IOException {
    Instant now = clock.instant();
    Instant since = now.minus(Duration.ofNanos(Math.max(0, nowNanos - event.sinceNanos())));
    ApiReply reply = api.send(requests.postEvent(event, since, now));
    return WriteReplies.isThereAlready(reply)
        ? new WriteOutcome.Written("", "")
        : WriteReplies.outcome(
            reply, "create events in all namespaces", new WriteReplies.Meaning(REFUSED, REFUSED));
  }

  private WriteOutcome rotate(String resourceVersion) throws IOException {
    return WriteReplies.outcome(
        api.send(requests.rotateKey(resourceVersion, newKey.get(), clock.instant())),
        rule("patch the Secret " + place.secret()),
        new WriteReplies.Meaning(REFUSED, CONFLICTED));
  }

  private String rule(String of) {
    return of + " in namespace " + place.namespace();
  }
}
