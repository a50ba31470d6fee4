package dev.starling.speaker.log;

import dev.starling.speaker.core.Note;
import dev.starling.speaker.core.SpeakerState;
import dev.starling.speaker.core.time.Instants;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.slf4j.event.Level;

/**
 * Replaces the lines of repeated short lapses of the lease by one line a minute. A lapse that
 * lasts, or during which anything else happens, is logged in full. For one thread.
 */
@Internal
public final class LapseSummary {
  private static final int LOGGED_MAX = 3;
  private static final long PERIOD_NANOS = 60_000_000_000L;
  private static final long SHORT_NANOS = 1_000_000_000L;

  private record Held(Note note, long nanos) {}

  private final ObjLongConsumer<NoteLine> log;
  private final List<Held> held = new ArrayList<>();
  private long endNanos = Instants.NEVER;
  private int lapses;
  private int omitted;
  private long longestMillis;

  public LapseSummary(ObjLongConsumer<NoteLine> log) {
    this.log = log;
  }

  public void write(Note note, long nanos) {
    settle(nanos);
    held.add(new Held(note, nanos));
    switch (note) {
      case Note.PermitChanged it when !it.held() && held.size() == 1 -> {
        endNanos = Instants.earlier(endNanos, nanos + PERIOD_NANOS);
        if (++lapses <= LOGGED_MAX) {
          release();
        }
      }
      case Note.StateChanged it
          when it.from() == SpeakerState.ACTIVE
              && it.to() == SpeakerState.LOCAL_STALL
              && held.size() == 2 -> {}
      case Note.PermitChanged it when it.held() && held.size() == 3 -> {}
      case Note.StateChanged it when it.to() == SpeakerState.ACTIVE && held.size() == 4 -> {
        omitted++;
        longestMillis = Math.max(longestMillis, it.lastedMillis());
        held.clear();
      }
      default -> release();
    }
  }

  /** Writes what has waited long enough. */
  public void settle(long nanos) {
    if (!held.isEmpty() && nanos - held.getFirst().nanos >= SHORT_NANOS) {
      release();
    }
    if (Instants.hasCome(endNanos, nanos)) {
      if (omitted > 0) {
        log.accept(summary(), nanos);
      }
      // While the lapses go on, the next minute has only its summary.
      endNanos = omitted > 0 ? nanos + PERIOD_NANOS : Instants.NEVER;
      lapses = omitted > 0 ? LOGGED_MAX : 0;
      omitted = 0;
      longestMillis = 0;
    }
  }

  private NoteLine summary() {
    return new NoteLine(
        "permit-lapses",
        Level.WARN,
        "permit lost and back "
            + omitted
            + " more times in a minute, for up to "
            + longestMillis
            + " ms; the speakers may lack CPU time",
        new TreeMap<>(Map.of("count", omitted, "longestMillis", longestMillis)));
  }

  private void release() {
    held.forEach(it -> log.accept(NoteLine.of(it.note), it.nanos));
    held.clear();
  }
}
