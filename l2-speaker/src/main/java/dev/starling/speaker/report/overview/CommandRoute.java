package dev.starling.speaker.report.overview;

import dev.starling.speaker.serve.http.BadRequest;
import dev.starling.speaker.serve.http.HttpReply;
import dev.starling.speaker.serve.http.HttpRoute;
import dev.starling.speaker.serve.http.Query;
import dev.starling.status.answer.Answer;
import dev.starling.status.answer.NagiosLine;
import dev.starling.status.answer.Ownership;
import dev.starling.status.answer.UsualLine;
import dev.starling.status.cluster.Verdict;
import dev.starling.status.node.NodeStatus;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code /api/command}: answers a {@link UsualLine}, so that a cron job or a monitor starts no JVM.
 * It tells only what {@code /status} and {@code /api/cluster} show. After a refusal the caller runs
 * the full client, which explains every error.
 *
 * @param verdict returns null if the event loop does not answer
 */
public record CommandRoute(
    Supplier<NodeStatus.Config> config,
    Supplier<NodeStatus> status,
    Supplier<@Nullable Verdict> verdict)
    implements HttpRoute {

  @Override
  public HttpReply answer(Query query) {
    UsualLine line = UsualLine.parse(List.of(query.get("line").split(" ", -1)));
    if (line == null) {
      throw new BadRequest("line must be a usual form of 'owns' or of 'status -o nagios'");
    }
    if (!isMeant(query.get("settings"))) {
      throw new BadRequest("settings names a file that is not in force in this speaker");
    }
    if (line.asksForNagiosLine()) {
      Verdict now = verdict.get();
      return now == null ? HttpReply.loopIsLate() : reply(NagiosLine.of(now).answer());
    }
    return Ownership.of(status.get(), line.subject()) instanceof Ownership.Known known
        ? reply(known.answer(line.quiet(), line.json()))
        : HttpReply.unavailable("there is no yes or no; 'starling owns' tells why");
  }

  /**
   * The caller does not read its settings file, which may name the port of another speaker on this
   * host. So this one answers only if that file is its own, and is in force as it stands.
   */
  private boolean isMeant(String settings) {
    NodeStatus.Config own = config.get();
    return settings.isEmpty()
        || (settings.startsWith("/") && settings.equals(own.file()) && own.good());
  }

  private static HttpReply reply(Answer answer) {
    return HttpReply.text(200, answer.body());
  }
}
