package dev.starling.kube.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.client.ApiReply;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.write.rules.AnnouncingProtocol;
import dev.starling.kube.write.rules.KeySecret;
import dev.starling.kube.write.rules.Registrar;
import dev.starling.kube.write.rules.SeenStatus;
import dev.starling.kube.write.rules.Write;
import dev.starling.kube.write.rules.WriteOutcome;
import dev.starling.kube.write.rules.WriterRules;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

/** What must hold of whatever an API server answers and tells. */
final class WriterCheck {
  private static final int WHY_LENGTH_MAX = 300;
  private static final Instant WALL = Instant.parse("2026-01-01T00:00:00Z");

  private WriterCheck() {}

  /** Takes a text for the answer to a write, for a status object and for a Secret. */
  static void check(int code, String text) {
    answer(code, text);
    SeenStatus seen = object(new StatusReader(), text);
    if (seen != null) {
      assertThat(seen.name()).isNotEmpty();
      registrar().statusSeen(seen, 0);
    }
    KeySecret secret = object(new KeySecretReader(), text);
    if (secret != null) {
      Registrar registrar = registrar();
      registrar.secret(secret, 0);
      registrar.keysSettled(true, 0);
      Write write = registrar.takeNext(WALL, 1);
      assertThat(write == null || write.equals(new Write.RotateKey(secret.resourceVersion())))
          .isTrue();
    }
  }

  private static Registrar registrar() {
    return new Registrar(
        new WriterRules("n1", /* status= */ true, /* events= */ true, Duration.ofHours(24)),
        AnnouncingProtocol.LAYER2,
        1,
        0);
  }

  private static void answer(int code, String text) {
    WriteReplies.Meaning meaning =
        new WriteReplies.Meaning(new WriteOutcome.Deleted(), new WriteOutcome.Refused(""));
    WriteOutcome outcome = WriteReplies.outcome(new ApiReply(code, text, text), "rule", meaning);
    switch (outcome) {
      case WriteOutcome.Written _ -> assertThat(code).isBetween(200, 299);
      case WriteOutcome.Deleted _ -> assertThat(code).isEqualTo(404);
      case WriteOutcome.Forbidden(String rule) -> isOneLine(rule);
      case WriteOutcome.Refused(String why) -> isOneLine(why);
      case WriteOutcome.Unreachable(String why) -> isOneLine(why);
      case WriteOutcome.Throttled(long millis, String why) -> {
        assertThat(millis).isBetween(0L, 999_999_000L);
        isOneLine(why);
      }
      case WriteOutcome.Conflicted _, WriteOutcome.NotServed _ ->
          throw new AssertionError("not what 409 or 404 means here: " + outcome);
    }
  }

  private static void isOneLine(String text) {
    assertThat(text).hasSizeLessThan(WHY_LENGTH_MAX);
    assertThat(text.chars()).noneMatch(Character::isISOControl);
  }

  private static <T> @Nullable T object(ObjectReader<T> reader, String text) {
    try (JsonParser json = JsonStream.factory().createParser(ObjectReadContext.empty(), text)) {
      json.nextToken();
      ApiObject<T> object = reader.read(json);
      return object == null ? null : object.kept();
    } catch (IOException | JacksonException e) {
      return null;
    }
  }
}
