package dev.starling.cli.bundle;

import dev.starling.cli.child.Child;
import dev.starling.settings.host.SettingsFiles;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The text of a support bundle.
 *
 * @param gaps for each section that is missing or shortened, its title and the cause
 */
public record Bundle(String text, List<String> gaps) {
  /** The most characters of a section. */
  public static final int PART_MAX = 256 * 1024;

  /** The most characters that are read from one source, and those of a speaker's whole bundle. */
  public static final int SOURCE_MAX = 16 * PART_MAX;

  private static final int THREADS = 12;
  private static final int CAUSE_MAX = 400;
  private static final String HEAD =
      """
      Starling support bundle

      <hidden> stands for keys, passwords, arguments and output of commands, paths of URLs, and
      what faults quote of the settings. Names and addresses remain. Read this before you send it.

      """;

  /** Collects the parts side by side. One that fails or outlasts {@code limit} becomes a gap. */
  public static Bundle collect(List<BundleSection> parts, Redactor redactor, Duration limit) {
    List<Future<String>> results = run(parts, limit);
    List<String> gaps = new ArrayList<>();
    StringBuilder body = new StringBuilder();
    // Only now does the redactor know all values, because a part reads the settings.
    for (int i = 0; i < parts.size(); i++) {
      BundleSection part = parts.get(i);
      Future<String> result = results.get(i);
      if (result.isCancelled()) {
        gaps.add(part.title() + ": no result within " + limit.toSeconds() + " s");
        continue;
      }
      try {
        String text = shortened(part, redacted(part, result.get(), redactor), gaps);
        body.append("\n===== ").append(part.title()).append(" =====\n");
        body.append(text.isBlank() ? "none" : text.stripTrailing()).append('\n');
      } catch (ExecutionException e) {
        gaps.add(part.title() + ": " + cause(e, redactor));
      } catch (IOException _) {
        gaps.add(part.title() + ": the reply is not JSON");
      } catch (InterruptedException _) {
        throw Child.interrupted();
      }
    }
    String missing =
        gaps.isEmpty() ? "Nothing is missing." : "Not collected:\n- " + String.join("\n- ", gaps);
    return new Bundle(HEAD + missing + "\n" + body, List.copyOf(gaps));
  }

  private static List<Future<String>> run(List<BundleSection> parts, Duration limit) {
    // Daemon threads, because a read from a socket or a disk ignores the interrupt.
    ExecutorService threads =
        Executors.newFixedThreadPool(THREADS, Thread.ofPlatform().daemon().factory());
    try {
      var sources = parts.stream().map(BundleSection::source).toList();
      return threads.invokeAll(sources, limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      throw Child.interrupted();
    } finally {
      threads.shutdownNow();
    }
  }

  private static String redacted(BundleSection part, String text, Redactor redactor)
      throws IOException {
    return switch (part.form()) {
      case TEXT, LOG -> redactor.text(text);
      case JSON -> Json.indented(redactor.json(Json.parse(text.getBytes(StandardCharsets.UTF_8))));
      case SETTINGS, BUNDLE -> redactor.withoutValues(text);
    };
  }

  private static String shortened(BundleSection part, String text, List<String> gaps) {
    int max = part.form() == BundleSection.Form.BUNDLE ? SOURCE_MAX : PART_MAX;
    int excess = text.length() - max;
    if (excess <= 0) {
      return text;
    }
    boolean log = part.form() == BundleSection.Form.LOG;
    gaps.add(part.title() + ": all but the " + (log ? "last " : "first ") + max / 1024 + " KiB");
    return log ? text.substring(text.indexOf('\n', excess) + 1) : text.substring(0, max);
  }

  private static String cause(ExecutionException failure, Redactor redactor) {
    String message =
        switch (failure.getCause()) {
          case IOException e -> SettingsFiles.reason(e);
          case RuntimeException e when e.getMessage() != null -> e.getMessage();
          case null, default -> String.valueOf(failure.getCause());
        };
    String line = redactor.text(message.strip().replaceAll("\\s+", " "));
    return line.substring(0, Math.min(line.length(), CAUSE_MAX));
  }
}
