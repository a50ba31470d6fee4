package dev.starling.speaker.serve.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Begins each line with its syslog priority, which the journal takes off again. */
final class JournalLayout extends LayoutBase<ILoggingEvent> {
  private final Layout<ILoggingEvent> lines;

  JournalLayout(Layout<ILoggingEvent> lines) {
    this.lines = lines;
  }

  /** Whether standard error leads to the journal. A redirected process has the variable too. */
  static boolean isWanted() {
    String stream = System.getenv("JOURNAL_STREAM");
    Path error = Path.of("/proc/self/fd/2");
    try {
      return stream != null
          && stream.equals(
              Files.getAttribute(error, "unix:dev") + ":" + Files.getAttribute(error, "unix:ino"));
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public String doLayout(ILoggingEvent event) {
    String priority = "<" + LevelToSyslogSeverity.convert(event) + ">";
    return lines
        .doLayout(event)
        .lines()
        .collect(Collectors.joining("\n" + priority, priority, "\n"));
  }
}
