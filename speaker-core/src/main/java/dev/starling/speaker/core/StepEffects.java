package dev.starling.speaker.core;

import dev.starling.speaker.core.restart.RestartState;
import java.util.ArrayList;
import java.util.List;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * The effects of one step in the order in which they go out: first what is answered and announced,
 * then messages, then words. A confirmation is a message, so it follows what it confirms.
 */
@Internal
public final class StepEffects {
  private final List<Effect> frames = new ArrayList<>();
  private final List<Effect> messages = new ArrayList<>();
  private final List<Effect> words = new ArrayList<>();

  public void frame(Effect effect) {
    frames.add(effect);
  }

  public void send(Effect effect) {
    messages.add(effect);
  }

  void sendFirst(Effect effect) {
    messages.addFirst(effect);
  }

  public void note(Note note) {
    words.add(new Effect.Tell(note));
  }

  void leave() {
    words.add(new Effect.Leave());
  }

  void restart(RestartState state) {
    words.add(new Effect.Restart(state));
  }

  public List<Effect> all() {
    List<Effect> all = new ArrayList<>(frames);
    all.addAll(messages);
    all.addAll(words);
    return all;
  }
}
