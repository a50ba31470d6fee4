package dev.starling.speaker.report.overview;

import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.membership.PeerQueries;
import dev.starling.speaker.serve.http.BadRequest;
import dev.starling.speaker.serve.http.HttpReply;
import dev.starling.speaker.serve.http.HttpRoute;
import dev.starling.speaker.serve.http.Query;
import dev.starling.status.cluster.DrainCheck;
import dev.starling.status.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * {@code /api/drain-check}: returns a node's last check, and has it begin another. The core runs at
 * most one a second, and a client repeats its request until the check is new enough.
 */
public final class DrainCheckRoute implements HttpRoute {
  /** The kind of the question between speakers. */
  public static final String KIND = "drain-check";

  private final String self;
  private final Supplier<PathStatus> status;
  private final Runnable check;
  private final PeerQueries peers;

  public DrainCheckRoute(
      String self, Supplier<PathStatus> status, Runnable check, PeerQueries peers) {
    this.self = self;
    this.status = status;
    this.check = check;
    this.peers = peers;
  }

  /** Returns this node's check, for the member that asks for {@code node}. */
  public String answerPeer(String node) {
    if (!node.equals(self)) {
      return "";
    }
    check.run();
    return Json.text(DrainCheck.of(self, status.get(), System.nanoTime()));
  }

  @Override
  public HttpReply answer(Query query) {
    String node = query.get("node");
    if (node.isEmpty()) {
      throw new BadRequest("name the node to check with node=NAME");
    }
    String text =
        node.equals(self) ? answerPeer(node) : peers.ask(KIND, node, node::equals).get(node);
    return text == null
        ? HttpReply.unavailable("that node is not a member, or is late")
        : HttpReply.json(text.getBytes(StandardCharsets.UTF_8));
  }
}
