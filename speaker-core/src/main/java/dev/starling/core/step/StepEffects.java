package dev.starling.core.step;

import dev.starling.core.Effect;
import dev.starling.core.Note;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the effects of one step in three sections: frames, messages and notes. So a speaker
 * releases an IP before it informs its peers, and announces a claim before it acknowledges
 * anything.
 */
public final class StepEffects {
  private final List<Effect> frames = new ArrayList<>();
  private final List<Effect> messages = new ArrayList<>();

  /** The effects that follow all messages, such as log notes and the speaker's stop. */
  private final List<Effect> tail = new ArrayList<>();

  private Effect.@Nullable Publish answers;
  private Effect.@Nullable SetRoutes routes;
  private @Nullable Effect stop;

  /** Adds an answer table, an announcement, a probe or a request to the kernel. */
  public void frame(Effect effect) {
    frames.add(effect);
  }

  public void send(Effect effect) {
    messages.add(effect);
  }

  /** Adds a message ahead of all messages that this step has collected. */
  public void sendFirst(Effect effect) {
    messages.addFirst(effect);
  }

  public void note(Note note) {
    tail.add(new Effect.Tell(note));
  }

  /** Adds effects ahead of all so far. */
  public void first(List<? extends Effect> effects) {
    frames.addAll(0, effects);
  }

  /** Adds effects after all so far. */
  public void last(List<? extends Effect> effects) {
    tail.addAll(effects);
  }

  /** Adds new answer tables (the IPs to answer for on each link) to the section of the frames. */
  public void publish(Effect.Publish next) {
    answers = next;
    frame(next);
  }

  /** Returns the answer tables that this step publishes, or null if they are unchanged. */
  public Effect.@Nullable Publish published() {
    return answers;
  }

  /** Stores new BGP routes without emitting them, because they may have to wait for the kernel. */
  public void proposeRoutes(Effect.SetRoutes next) {
    routes = next;
  }

  /** Returns the routes that this step proposes, or null if they are unchanged. */
  public Effect.@Nullable SetRoutes proposedRoutes() {
    return routes;
  }

  /** Ends the speaker, by an {@link Effect.Leave} or an {@link Effect.Restart}. */
  public void stopBy(Effect how) {
    stop = how;
    tail.add(how);
  }

  /** Returns the effect that ends the speaker, or null if it goes on. */
  public @Nullable Effect stop() {
    return stop;
  }

  /** Removes the messages to peers, and returns them in their order. */
  public List<Effect> takePeerMessages() {
    List<Effect> taken = new ArrayList<>();
    for (List<Effect> section : List.of(messages, tail)) {
      section.stream().filter(StepEffects::isPeerMessage).forEach(taken::add);
      section.removeIf(StepEffects::isPeerMessage);
    }
    return taken;
  }

  private static boolean isPeerMessage(Effect effect) {
    return effect instanceof Effect.Send || effect instanceof Effect.Broadcast;
  }

  /** Adds messages that were delayed, after all effects so far except a stop. */
  public void sendDelayed(List<Effect> delayed) {
    tail.addAll(delayed);
    if (stop != null && tail.remove(stop)) {
      tail.add(stop);
    }
  }

  /** Whether the step has no effect so far. */
  public boolean isEmpty() {
    return frames.isEmpty() && messages.isEmpty() && tail.isEmpty();
  }

  public List<Effect> all() {
    if (isEmpty()) {
      return List.of();
    }
    List<Effect> all = new ArrayList<>(frames);
    all.addAll(messages);
    all.addAll(tail);
    return all;
  }
}
