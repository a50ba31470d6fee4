package dev.starling.speaker.compat;

import dev.starling.core.Note;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.write.rules.WriteKind;
import dev.starling.kube.write.rules.WriteNote;
import dev.starling.speaker.app.SpeakerFeatures;
import dev.starling.speaker.serve.log.JsonValues;
import dev.starling.speaker.serve.log.NoteLine;
import dev.starling.speaker.serve.log.NoteLog;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** The fields that every line has are in {@link RunningSpeakerSurfaceTest}. */
class LogSurfaceTest {
  @Test
  void eventsKeepTheirNamesLevelsAndFields() throws IOException {
    List<String> lines = new ArrayList<>();
    for (Note note : Examples.notes()) {
      NoteLine line = SpeakerFeatures.lineOf(note);
      lines.add(line.event() + " is " + line.level());
      StringWriter fields = new StringWriter();
      try (JsonGenerator json =
          new JsonFactory().createGenerator(ObjectWriteContext.empty(), fields)) {
        JsonValues.write(json, line.fields());
      }
      Lines.jsonTypes(fields.toString()).forEach(field -> lines.add(line.event() + " " + field));
    }
    Baseline.assertKept("log.txt", lines);
  }

  @Test
  void theCountOfSuppressedLinesKeepsItsFields() {
    Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
    NoteLog log =
        new NoteLog(new EventRecordingLogger(new SubstituteLogger("log", logged, false), logged));
    for (int i = 0; i <= NoteLog.LINES_PER_SECOND; i++) {
      log.write(NoteLine.of(new Note.UnknownMember("n9")), 0);
    }
    logged.clear();
    log.finish(0);
    // This logger has no fields: SLF4J puts them before the message, as key=value.
    Baseline.assertKept("log-left-out.txt", List.of(logged.remove().getMessage().split(" ", -1)));
  }

  @Test
  void eventsOfKubernetesWritesKeepTheirNamesAndLevels() {
    List<WriteNote> notes =
        List.of(
            new WriteNote.WritesFailing("why"),
            new WriteNote.WritesWorking(1),
            new WriteNote.WritesForbidden(WriteKind.STATUS, "rule"),
            new WriteNote.KindNotServed(WriteKind.STATUS, "why"),
            new WriteNote.WritesAllowed(WriteKind.STATUS),
            new WriteNote.WriteRefused(WriteKind.STATUS, "key", "why"),
            new WriteNote.OrphansSwept("n2", 1, 1),
            new WriteNote.StatusDisturbed(new ObjectName("shop", "web"), 1),
            new WriteNote.KeyRotated("1"),
            new WriteNote.KeyRotationOvertaken(),
            new WriteNote.WriterEnded("why"));
    List<String> lines = new ArrayList<>();
    for (WriteNote note : notes) {
      String level = note.isWarning() ? "WARN" : "INFO";
      lines.add(note.getClass().getSimpleName() + " logs " + note.event() + " at " + level);
    }
    Baseline.assertKept("log-writes.txt", lines);
  }
}
