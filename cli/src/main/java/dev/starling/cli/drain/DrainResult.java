package dev.starling.cli.drain;

import dev.starling.cli.client.SpeakerOption;
import dev.starling.cli.explain.SimulateCommand;
import dev.starling.cli.status.Table;
import dev.starling.core.json.JsonField;
import dev.starling.status.cluster.NodeReport.Draining;
import dev.starling.status.json.Json;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a drain or an undrain has ended.
 *
 * @param lost the first of the {@code lostCount} IPs that are, or would be, announced by no node
 */
record DrainResult(
    Outcome outcome,
    String summary,
    List<Move> moves,
    List<Lost> lost,
    long lostCount,
    List<String> notes) {
  private static final int MAX_ROWS = 20;

  /** The field {@code outcome} and the exit code. */
  enum Outcome {
    DONE("done", 0),
    REFUSED("refused", SpeakerOption.BAD_FINDING),
    TIMEOUT("timeout", SpeakerOption.BAD_FINDING),
    BROKEN("broken", SpeakerOption.BAD_FINDING),
    DEMOTION_FAILED("demotionFailed", SpeakerOption.BAD_FINDING),
    PROMOTION_FAILED("promotionFailed", SpeakerOption.BAD_FINDING),
    STILL_DRAINED("stillDrained", 4);

    final String word;
    final int exitCode;

    Outcome(String word, int exitCode) {
      this.word = word;
      this.exitCode = exitCode;
    }
  }

  /** An IP with the nodes that announced it before, and that announce it now. */
  record Move(String ip, String service, List<String> from, List<String> to) {}

  /** An IP that no node announces. */
  record Lost(String ip, String service, String reason) {
    /** The reason of a loss that has happened. A refusal has the simulation's reasons. */
    static final String UNANNOUNCED = "UNANNOUNCED";

    private String why() {
      return reason.equals(UNANNOUNCED) ? "no node announces it" : SimulateCommand.why(reason);
    }
  }

  /** What {@code --json} prints. */
  record Output(
      String node,
      String action,
      String outcome,
      String summary,
      int moveCount,
      List<Move> moves,
      long lostCount,
      List<Lost> lost,
      List<String> notes,
      @JsonField.OmitNull @Nullable Draining connections) {}

  /** Returns the result with a summary that first names the limit of the speaker's view. */
  DrainResult withoutQuorum(String speaker) {
    String limit = " has no quorum, so this is only the view of its own side. ";
    return new DrainResult(outcome, speaker + limit + summary, moves, lost, lostCount, notes);
  }

  DrainResult with(Outcome next, String note) {
    return new DrainResult(
        next,
        summary,
        moves,
        lost,
        lostCount,
        Stream.concat(notes.stream(), Stream.of(note)).toList());
  }

  void print(DrainRequest request, @Nullable Draining connections, PrintWriter out) {
    if (request.json()) {
      String action = request.drain() ? "drain" : "undrain";
      var output =
          new Output(
              request.node(),
              action,
              outcome.word,
              summary,
              moves.size(),
              moves,
              lostCount,
              lost,
              notes,
              connections);
      out.println(Json.text(output));
      return;
    }
    out.println(Table.shown(summary));
    Table moved = new Table("IP", "SERVICE", "FROM", "TO");
    moves.stream()
        .limit(MAX_ROWS)
        .forEach(move -> moved.row(move.ip, move.service, names(move.from), names(move.to)));
    print(moved, moves.size(), out);
    Table unannounced = new Table("LOST IP", "SERVICE", "REASON");
    lost.stream().limit(MAX_ROWS).forEach(ip -> unannounced.row(ip.ip, ip.service, ip.why()));
    print(unannounced, lostCount, out);
    if (!notes.isEmpty()) {
      out.println();
      notes.forEach(note -> out.println(Table.shown(note)));
    }
  }

  private static void print(Table table, long rows, PrintWriter out) {
    if (rows > 0) {
      out.println();
      table.print(out);
    }
    if (rows > MAX_ROWS) {
      out.println("and " + (rows - MAX_ROWS) + " more; see --json");
    }
  }

  private static String names(List<String> nodes) {
    return nodes.isEmpty() ? "-" : String.join(",", nodes);
  }
}
