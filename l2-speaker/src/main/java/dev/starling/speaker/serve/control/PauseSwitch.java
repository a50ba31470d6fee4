package dev.starling.speaker.serve.control;

import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.Owners;
import dev.starling.core.ServicePlan;
import dev.starling.settings.host.PrivateFile;
import dev.starling.status.control.ControlRequest;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the operator's pauses to the loop, and stores them for the next speaker of this boot. */
final class PauseSwitch {
  private static final Logger LOG = LoggerFactory.getLogger(PauseSwitch.class);
  private static final Pattern ARGUMENT = Pattern.compile("([0-9]{1,9}) (.+)");
  private static final int VERSION = 1;
  private static final int BYTES_MAX = 1 << 20;

  private final String node;
  private final PrivateFile file;
  private final Path bootId;
  private Map<String, Event.Paused> pauses = new TreeMap<>();
  private Consumer<Event> loop = _ -> {};
  private volatile @Nullable Owners owners;

  /** The file's format. */
  record Stored(int version, String boot, List<StoredPause> pauses) {}

  record StoredPause(String service, long endNanos, String until) {}

  PauseSwitch(String node, Path file, Path bootId) {
    this.node = node;
    this.file = new PrivateFile(file);
    this.bootId = bootId;
  }

  /** Posts the stored pauses, and all later ones. */
  synchronized void restore(Consumer<Event> target) {
    loop = target;
    if (!Files.exists(file.path())) {
      return;
    }
    try {
      Stored stored = Json.read(file.read(BYTES_MAX), Stored.class);
      if (stored.version() == VERSION && stored.boot().equals(Files.readString(bootId).strip())) {
        stored
            .pauses()
            .forEach(
                it ->
                    pauses.put(
                        it.service(), new Event.Paused(it.service(), it.endNanos(), it.until())));
        pauses.values().forEach(loop);
      }
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("ignoring the pauses in {}: {}", file.path(), e.getMessage());
    }
  }

  void ownersChanged(Owners latest) {
    owners = latest;
  }

  /**
   * Takes the argument of {@link ControlRequest#PAUSE}, and returns why not; empty if it is done.
   */
  synchronized String ask(String argument) {
    Matcher parts = ARGUMENT.matcher(argument);
    long millis = parts.matches() ? Long.parseLong(parts.group(1)) : -1;
    if (millis < 0 || millis > ControlRequest.PAUSE_MAX.toMillis()) {
      return "the speaker does not know this request";
    }
    String service = parts.group(2);
    String refusal = millis == 0 && pauses.containsKey(service) ? "" : refusal(service);
    if (!refusal.isEmpty() || (millis == 0 && !pauses.containsKey(service))) {
      return refusal;
    }
    String until = Instant.now().plusMillis(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    var pause = new Event.Paused(service, System.nanoTime() + millis * 1_000_000, until);
    Map<String, Event.Paused> next = new TreeMap<>(pauses);
    next.put(service, pause);
    // The file comes first: a pause that a restart would end must not be reported as done.
    String error = store(next);
    if (error.isEmpty()) {
      loop.accept(pause);
    }
    return error;
  }

  private String refusal(String service) {
    Owners known = owners;
    if (known == null) {
      return "the speaker is starting; try again";
    }
    ServicePlan plan =
        known.wanted().services().stream()
            .filter(it -> it.name().equals(service))
            .findAny()
            .orElse(null);
    if (plan == null) {
      return "no service '" + service + "' has an election; 'starling status' lists them";
    }
    List<String> nodes =
        plan.ips().stream().map(ip -> known.byIp().get(ip)).filter(Objects::nonNull).toList();
    if (nodes.isEmpty()) {
      return service + " has no owner; 'starling why " + service + "' gives the reason";
    }
    return nodes.contains(node)
        ? ""
        : nodes.getFirst() + " owns " + service + "; run the command there";
  }

  /** Forgets a pause that the core has ended, so that no restart brings it back. */
  synchronized void ended(Note.PauseEnded ended) {
    Event.Paused stored = pauses.get(ended.service());
    if (stored != null && stored.endNanos() == ended.endNanos()) {
      pauses.remove(ended.service());
      String error = store(pauses);
      if (!error.isEmpty()) {
        LOG.warn("{}", error);
      }
    }
  }

  private String store(Map<String, Event.Paused> next) {
    List<StoredPause> all =
        next.values().stream()
            .map(it -> new StoredPause(it.service(), it.endNanos(), it.until()))
            .toList();
    try {
      file.write(
          Json.bytes(new Stored(VERSION, Files.readString(bootId).strip(), all)),
          /* durable= */ false);
      pauses = next;
      return "";
    } catch (IOException e) {
      return "the speaker cannot update " + file.path() + ": " + Control.cause(e);
    }
  }
}
