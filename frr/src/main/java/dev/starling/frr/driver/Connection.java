package dev.starling.frr.driver;

import dev.starling.frr.commands.Differ;
import dev.starling.frr.commands.RefusedSteps;
import dev.starling.frr.commands.Step;
import dev.starling.frr.model.Routing;
import dev.starling.frr.state.FrrState;
import dev.starling.frr.vty.Vty;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Configures one run of one daemon, which was empty when the connection began. */
final class Connection {
  /** The most commands in one batch, which is the longest that a withdrawal waits. */
  private static final int BATCH_MAX = 250;

  private final Vty vty;
  private final Differ differ;
  private final Runnable refused;
  private final RefusedSteps refusals = new RefusedSteps();
  private final Deque<Step> queue = new ArrayDeque<>();

  /** What the queue was computed for. */
  private @Nullable Routing planned;

  private boolean idle;

  Connection(Vty vty, Differ differ, Runnable refused) {
    this.vty = vty;
    this.differ = differ;
    this.refused = refused;
  }

  Vty vty() {
    return vty;
  }

  Differ differ() {
    return differ;
  }

  /** Has the next turn ask the differ again. */
  void replan() {
    planned = null;
  }

  /** Whether nothing remains to be sent for this state now. */
  @SuppressWarnings("ReferenceEquality") // A comparison of all routes would cost as much as a plan.
  boolean isIdle(Routing desired) {
    return idle && planned == desired;
  }

  List<FrrState.Refusal> problems() {
    return Stream.concat(
            refusals.messages().stream().map(it -> new FrrState.Refusal(it, false)),
            differ.omissions().stream().map(it -> new FrrState.Refusal(it, true)))
        .toList();
  }

  /** Sends the most urgent batch, and returns whether there was one. */
  @SuppressWarnings("ReferenceEquality")
  boolean advance(Routing desired) throws IOException {
    long now = System.nanoTime();
    if (isIdle(desired) && !refusals.isDue(now)) {
      vty.checkIdle();
      return false;
    }
    if (planned != desired || queue.isEmpty()) {
      planned = desired;
      queue.clear();
      queue.addAll(refusals.next(differ, desired, now));
    }
    idle = queue.isEmpty();
    if (idle) {
      return false;
    }
    List<Step> batch = new ArrayList<>(List.of(queue.remove()));
    while (batch.size() < BATCH_MAX
        && !queue.isEmpty()
        && queue.element().canFollow(batch.getFirst())) {
      batch.add(queue.remove());
    }
    require("configure terminal");
    if (batch.size() == 1) {
      run(batch.getFirst());
    } else {
      pipeline(batch);
    }
    require("end");
    return true;
  }

  /** Waits for each reply: after a refusal the next command would reach the wrong node. */
  private void run(Step step) throws IOException {
    if (sendAll(step.context(), List.of(step)) && sendAll(step.commands(), List.of(step))) {
      step.commit().run();
    } else if (!step.undo().isEmpty()) {
      require("end");
      require("configure terminal");
      // A refusal here means that there is nothing to undo.
      vty.send(step.undo());
    }
  }

  private void pipeline(List<Step> batch) throws IOException {
    if (!sendAll(batch.getFirst().context(), batch)) {
      return;
    }
    List<String> commands = batch.stream().map(step -> step.commands().getFirst()).toList();
    List<Vty.Reply> replies = vty.send(commands);
    for (int i = 0; i < batch.size(); i++) {
      if (replies.get(i).accepted()) {
        batch.get(i).commit().run();
      } else {
        refuse(batch.get(i), commands.get(i), replies.get(i));
      }
    }
  }

  private boolean sendAll(List<String> commands, List<Step> affected) throws IOException {
    for (String command : commands) {
      Vty.Reply reply = vty.send(command);
      if (!reply.accepted() && !Step.tookEffect(command, reply.text())) {
        affected.forEach(step -> refuse(step, command, reply));
        return false;
      }
    }
    return true;
  }

  private void refuse(Step step, String command, Vty.Reply reply) {
    refusals.add(step, command, reply.text(), System.nanoTime());
    refused.run();
  }

  /** Sends a command that no working daemon refuses, and returns the reply. */
  String require(String command) throws IOException {
    return require(vty, command);
  }

  static String require(Vty vty, String command) throws IOException {
    Vty.Reply reply = vty.send(command);
    if (!reply.accepted()) {
      throw new IOException("it refused '" + command + "'");
    }
    return reply.text();
  }
}
