package dev.starling.speaker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class FatalErrorHandlerTest {
  private final List<String> acts = new CopyOnWriteArrayList<>();
  private final FatalErrorHandler fatalErrors =
      new FatalErrorHandler(code -> acts.add("halt " + code));

  @Test
  void theSpeakerFallsSilentBeforeItEnds() {
    fatalErrors.silencedBy(() -> acts.add("silent"));

    fatalErrors.accept(new IllegalStateException("for the test"));

    assertThat(acts).startsWith("silent", "halt 3");
  }

  @Test
  void theProcessEndsEvenIfItCannotBeSilenced() {
    fatalErrors.silencedBy(
        () -> {
          throw new IllegalStateException("for the test");
        });

    try {
      fatalErrors.accept(new IllegalStateException("for the test"));
    } catch (IllegalStateException e) {
      acts.add("thrown");
    }

    assertThat(acts).startsWith("halt 3");
  }

  @Test
  void anErrorOfAnActionThatAFutureRunsEndsTheSpeaker() {
    var joined = new CompletableFuture<Boolean>();
    fatalErrors.runAfter(
        joined,
        () -> {
          throw new OutOfMemoryError("unable to create native thread");
        });

    joined.complete(true);

    assertThat(acts).startsWith("halt 3");
  }

  @Test
  void onlyTheFirstCauseCounts() {
    fatalErrors.accept(new IllegalStateException("first"));
    int once = acts.size();
    fatalErrors.accept(new IllegalStateException("second"));

    assertThat(acts).hasSize(once);
  }
}
