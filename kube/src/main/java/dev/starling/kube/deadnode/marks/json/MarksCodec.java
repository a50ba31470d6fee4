package dev.starling.kube.deadnode.marks.json;

import dev.starling.core.json.Checked;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.JsonBody;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.deadnode.marks.rules.NodeMarks;
import dev.starling.kube.deadnode.marks.rules.PodRef;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The form of {@link NodeMarks} between speakers: {@code {"node": …, "pauseMillis": …, "pods":
 * [[namespace, name, uid], …]}}.
 */
public final class MarksCodec {
  /** Leaves room in a member's message of 64 KiB. */
  private static final int PODS_LENGTH_MAX = 60_000;

  private static final int PUNCTUATION = 11;
  private static final Pattern NAME = Pattern.compile("[a-z0-9][-.a-z0-9]{0,252}");
  private static final JsonFactory FACTORY = JsonStream.factory();
  private static final Binder<Message> BINDER = Binder.of(Message.class);

  private record Message(String node, Checked<Integer> pauseMillis, List<List<String>> pods) {}

  private MarksCodec() {}

  /** Whether each part is a Kubernetes name, and so is safe in a path and in a log line. */
  static boolean isValid(PodRef pod) {
    return Stream.of(pod.namespace(), pod.name(), pod.uid()).allMatch(NAME.asMatchPredicate());
  }

  /** Leaves out the Pods that do not fit. */
  public static String encode(NodeMarks marks) {
    List<List<String>> pods = new ArrayList<>();
    int length = 0;
    for (PodRef pod : marks.pods()) {
      length += pod.namespace().length() + pod.name().length() + pod.uid().length() + PUNCTUATION;
      if (length <= PODS_LENGTH_MAX) {
        pods.add(List.of(pod.namespace(), pod.name(), pod.uid()));
      }
    }
    return JsonBody.of("node", marks.node())
        .with("pauseMillis", marks.pauseMillis())
        .with("pods", pods)
        .text();
  }

  /** Returns null if the text is malformed. */
  public static @Nullable NodeMarks decode(String text) {
    Message message;
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      json.nextToken();
      message = BINDER.read(json);
    } catch (IOException | JacksonException _) {
      return null;
    }
    int pauseMillis = message.pauseMillis.orElse(0);
    if (!NAME.matcher(message.node).matches()
        || message.pauseMillis.malformed()
        || pauseMillis < 0) {
      return null;
    }
    List<PodRef> pods =
        message.pods.stream()
            .filter(parts -> parts.size() >= 3)
            .map(parts -> new PodRef(parts.get(0), parts.get(1), parts.get(2)))
            .filter(MarksCodec::isValid)
            .toList();
    return new NodeMarks(message.node, pauseMillis, pods);
  }
}
