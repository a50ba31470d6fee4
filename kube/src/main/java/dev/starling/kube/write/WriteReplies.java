package dev.starling.kube.write;

import dev.starling.kube.client.ApiReply;
import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.write.rules.WriteOutcome;
import java.io.IOException;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Sorts the API server's replies by what the writer should do next: wait with all writes, wait with
 * one kind of write, or give up on this one.
 *
 * <p>A wrong choice hurts either way. If a 503 counted as a refusal, each Event during a restart of
 * the API server would be lost. If the 403 of a namespace that is being deleted counted as a
 * missing permission, one Event there would hold up the Events of all namespaces, and the log would
 * blame the role. A body that is not JSON, as from a proxy, is judged by its status code alone.
 *
 * <p>{@code WriteExchangeTest#anAnswerHasItsMeaning} and {@code
 * KubeWritesIT#aNamespaceThatIsGoingRefusesAndForbidsNothing} show it.
 */
final class WriteReplies {
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int TIMED_OUT = 408;
  private static final int CONFLICT = 409;
  private static final int TOO_MANY = 429;
  private static final int SERVER_FAULTS = 500;
  private static final long MILLIS_PER_SECOND = 1_000;
  private static final JsonFactory FACTORY = JsonStream.factory();
  private static final Binder<Body> BINDER = Binder.of(Body.class);

  /** The written object, or else the {@code Status} of a refusal. */
  private record Body(Identity metadata, String message, String reason, Details details) {
    static final Body NONE = new Body(new Identity("", ""), "", "", new Details(List.of()));
  }

  private record Identity(String uid, String resourceVersion) {}

  private record Details(List<Cause> causes) {}

  private record Cause(String reason) {}

  private WriteReplies() {}

  /** The outcomes of a request for 404 Not Found and 409 Conflict. */
  record Meaning(WriteOutcome ifMissing, WriteOutcome ifThere) {}

  /** Returns the outcome of a request. {@code rule} names the RBAC permission that it needs. */
  static WriteOutcome outcome(ApiReply reply, String rule, Meaning meaning) {
    Body body = body(reply);
    int code = reply.code();
    if (code >= 200 && code < 300) {
      return new WriteOutcome.Written(body.metadata.uid, body.metadata.resourceVersion);
    }
    String why = why(reply, body);
    return switch (code) {
      case NOT_FOUND -> named(meaning.ifMissing(), why);
      case CONFLICT -> named(meaning.ifThere(), why);
      case FORBIDDEN ->
          isTerminating(body)
              ? new WriteOutcome.Refused(why)
              : new WriteOutcome.Forbidden(rule + " (" + why + ")");
      case TOO_MANY -> new WriteOutcome.Throttled(retryAfterMillis(reply), why);
      case UNAUTHORIZED, TIMED_OUT -> new WriteOutcome.Unreachable(why);
      default -> {
        long wait = retryAfterMillis(reply);
        if (code < SERVER_FAULTS) {
          yield new WriteOutcome.Refused(why);
        }
        yield wait > 0 ? new WriteOutcome.Throttled(wait, why) : new WriteOutcome.Unreachable(why);
      }
    };
  }

  /** Whether the server says that there is an object of that name already. */
  static boolean isThereAlready(ApiReply reply) {
    return reply.code() == CONFLICT && body(reply).reason.equals("AlreadyExists");
  }

  /** Whether a 403 is due to a terminating namespace, not to a missing permission. */
  private static boolean isTerminating(Body body) {
    return body.details.causes.stream()
        .anyMatch(cause -> cause.reason.equals("NamespaceTerminating"));
  }

  private static WriteOutcome named(WriteOutcome meaning, String why) {
    return switch (meaning) {
      case WriteOutcome.NotServed _ -> new WriteOutcome.NotServed(why);
      case WriteOutcome.Conflicted _ -> new WriteOutcome.Conflicted(why);
      case WriteOutcome.Refused _ -> new WriteOutcome.Refused(why);
      default -> meaning;
    };
  }

  private static String why(ApiReply reply, Body body) {
    String message = body.message;
    return ApiStatus.oneLine(reply.code() + " " + (message.isEmpty() ? reply.body() : message));
  }

  private static long retryAfterMillis(ApiReply reply) {
    String header = reply.retryAfter();
    return header.matches("\\d{1,6}") ? Long.parseLong(header) * MILLIS_PER_SECOND : 0;
  }

  private static Body body(ApiReply reply) {
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), reply.body())) {
      json.nextToken();
      return BINDER.read(json);
    } catch (IOException | JacksonException e) {
      return Body.NONE;
    }
  }
}
