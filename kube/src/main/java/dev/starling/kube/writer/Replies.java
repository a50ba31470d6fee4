package dev.starling.kube.writer;

import dev.starling.kube.inputs.ApiStatus;
import dev.starling.kube.inputs.Json;
import dev.starling.kube.inputs.JsonTree;
import dev.starling.kube.writes.Outcome;
import java.io.IOException;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Maps the API server's responses to the outcomes of writes. */
final class Replies {
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int TIMED_OUT = 408;
  private static final int CONFLICT = 409;
  private static final int TOO_MANY = 429;
  private static final int SERVER_FAULTS = 500;
  private static final long MILLIS_PER_SECOND = 1_000;
  private static final JsonFactory FACTORY = Json.factory();

  private Replies() {}

  /** The outcomes of a request for 404 Not Found and 409 Conflict. */
  record Meaning(Outcome ifMissing, Outcome ifThere) {}

  /** Returns the outcome of a request. {@code rule} names the RBAC permission that it needs. */
  static Outcome outcome(ApiReply reply, String rule, Meaning meaning) {
    JsonTree body = fields(reply);
    int code = reply.code();
    if (code >= 200 && code < 300) {
      JsonTree metadata = body.at("metadata");
      return new Outcome.Written(metadata.text("uid"), metadata.text("resourceVersion"));
    }
    String why = why(reply, body);
    return switch (code) {
      case NOT_FOUND -> named(meaning.ifMissing(), why);
      case CONFLICT -> named(meaning.ifThere(), why);
      case FORBIDDEN ->
          isTerminating(body)
              ? new Outcome.Refused(why)
              : new Outcome.Forbidden(rule + " (" + why + ")");
      case TOO_MANY -> new Outcome.Throttled(retryAfterMillis(reply), why);
      case UNAUTHORIZED, TIMED_OUT -> new Outcome.Unreachable(why);
      default -> {
        long wait = retryAfterMillis(reply);
        if (code < SERVER_FAULTS) {
          yield new Outcome.Refused(why);
        }
        yield wait > 0 ? new Outcome.Throttled(wait, why) : new Outcome.Unreachable(why);
      }
    };
  }

  /** Whether the server says that there is an object of that name already. */
  static boolean isThereAlready(ApiReply reply) {
    return reply.code() == CONFLICT && fields(reply).text("reason").equals("AlreadyExists");
  }

  /** Whether a 403 is due to a terminating namespace, not to a missing permission. */
  private static boolean isTerminating(JsonTree body) {
    List<JsonTree> causes = body.objects("details", "causes");
    return causes.stream().anyMatch(cause -> cause.text("reason").equals("NamespaceTerminating"));
  }

  private static Outcome named(Outcome meaning, String why) {
    return switch (meaning) {
      case Outcome.NotServed _ -> new Outcome.NotServed(why);
      case Outcome.Conflicted _ -> new Outcome.Conflicted(why);
      case Outcome.Refused _ -> new Outcome.Refused(why);
      default -> meaning;
    };
  }

  private static String why(ApiReply reply, JsonTree body) {
    String message = body.text("message");
    return ApiStatus.oneLine(reply.code() + " " + (message.isEmpty() ? reply.body() : message));
  }

  private static long retryAfterMillis(ApiReply reply) {
    String header = reply.retryAfter();
    return header.matches("\\d{1,6}") ? Long.parseLong(header) * MILLIS_PER_SECOND : 0;
  }

  private static JsonTree fields(ApiReply reply) {
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), reply.body())) {
      json.nextToken();
      return JsonTree.readStrings(json);
    } catch (IOException | JacksonException e) {
      return JsonTree.NONE;
    }
  }
}
