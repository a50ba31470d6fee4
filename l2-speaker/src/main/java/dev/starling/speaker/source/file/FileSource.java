package dev.starling.speaker.source.file;

import dev.starling.core.health.PrivateText;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.membership.KeyFile;
import dev.starling.membership.KeyText;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Encodings;
import dev.starling.settings.config.OmittedSetting;
import dev.starling.settings.config.RestartKeys;
import dev.starling.settings.config.Settings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.config.bgp.FrrSettings;
import dev.starling.settings.files.BackgroundWriter;
import dev.starling.settings.host.ProgramAudit;
import dev.starling.settings.host.SecretFile;
import dev.starling.settings.host.SettingsFiles;
import dev.starling.status.node.FirstFault;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A speaker's file, its key file and its password files, and what of them is in force. They count
 * together: all are good and taken, or the last good set stays. Only a good key does not wait for
 * settings that are refused: speakers that start meanwhile have no other. Of one thread.
 */
public final class FileSource {
  private final String name;
  private final Path folder;
  private final Surroundings host;
  private final InstantSource clock;
  private final WatchedFile configFile;
  private ConfigFile.Reading reading =
      new ConfigFile.Reading(
          List.of(), List.of(), /* keyFile= */ null, /* kubernetes= */ false, /* config= */ null);
  private @Nullable String unreadable;
  private @Nullable String unsafe;
  private @Nullable WatchedFile keyFile;
  private KeyFile latestKeys = new KeyFile(List.of(), List.of());
  private @Nullable String keyUnreadable;
  private @Nullable SpeakerSettings config;
  private @Nullable FrrSettings frrInUse;
  private final PasswordFiles passwords;
  private final SecretGuard secrets = new SecretGuard(SecretFile::makePrivate);
  private List<KeyText> keys = List.of();
  private List<PrivateText> faults = List.of();
  private volatile List<Problem> leftOut = List.of();
  private @Nullable SettingsBackup backup;
  private UnaryOperator<SpeakerSettings> defaults = UnaryOperator.identity();
  private AddressLimit limit = new AddressLimit(_ -> Set.of());
  private byte[] bytes = new byte[0];

  /** The refused settings of a start from the backup, until the next poll reports them. */
  private WatchedFile.@Nullable Content deferred;

  /** What a look has come to. */
  public sealed interface Outcome {
    /** Nothing new. */
    record Unchanged() implements Outcome {}

    /** These are in force from now on. */
    record Applied(SpeakerSettings config, List<KeyText> keys) implements Outcome {
      /** Copies the list. */
      public Applied {
        keys = List.copyOf(keys);
      }
    }

    /**
     * The last good ones stay in force.
     *
     * @param faults all that is wrong, one line each, with file and line
     * @param unreadable whether a file could not be read at all
     */
    record Refused(List<PrivateText> faults, boolean unreadable, FirstFault first)
        implements Outcome {
      /** Copies the list. */
      public Refused {
        faults = List.copyOf(faults);
      }
    }

    /** These keys are in force from now on, while the settings stay refused. */
    record Rekeyed(List<KeyText> keys) implements Outcome {
      /** Copies the list. */
      public Rekeyed {
        keys = List.copyOf(keys);
      }
    }

    /** After a refusal the files again say what is in force. */
    record Restored() implements Outcome {}
  }

  /**
   * A source of which nothing is in force yet.
   *
   * @param file the settings
   * @param host what holds where the file says nothing
   * @param clock to tell whether a file was changed just now
   */
  public FileSource(Path file, Surroundings host, InstantSource clock) {
    this.name = file.toString();
    this.folder = file.toAbsolutePath();
    this.host = host;
    this.clock = clock;
    passwords = new PasswordFiles(file, clock);
    configFile = new WatchedFile(file, Settings.MAX_FILE_BYTES, clock);
  }

  /** Keeps accepted settings in {@code next}, and starts with those if the file has faults. */
  public void backUpTo(SettingsBackup next) {
    backup = next;
  }

  /** Returns the writer of the backup, if there is a backup. */
  public Optional<BackgroundWriter<?>> backupWriter() {
    return Optional.ofNullable(backup).map(SettingsBackup::writer);
  }

  /** Has {@code next} fill in the defaults that depend on the host, whenever the files are read. */
  public void completeBy(UnaryOperator<SpeakerSettings> next) {
    defaults = next;
  }

  /** Has an edit refused if {@code beyondLimit} names a further service for it. */
  public void limitBy(Function<SpeakerSettings, Set<String>> beyondLimit) {
    limit = new AddressLimit(beyondLimit);
  }

  /** Returns all settings of the last {@link Outcome.Applied}. */
  public SpeakerSettings inForce() {
    return Objects.requireNonNull(config, "no settings are in force");
  }

  /** Returns the last good keys of the key file; none if it has been empty since the start. */
  public List<KeyText> keys() {
    return keys;
  }

  /**
   * Returns the secret files to which every user has access, and what is left out of the settings
   * in force. Any thread may call it.
   */
  public List<Problem> problems() {
    return Stream.concat(secrets.problems().stream(), leftOut.stream()).toList();
  }

  /** Whether the files have faults now. */
  public boolean isRefused() {
    return !faults.isEmpty();
  }

  /**
   * Returns the files that {@link #poll} reads. Returns none while a poll can have a result without
   * a change of them: a write in place awaits its second look, or the files are refused, perhaps
   * for the permissions of a program.
   */
  public Set<Path> pathsAtRest() {
    List<WatchedFile> files = new ArrayList<>(passwords.files());
    files.add(configFile);
    if (keyFile != null) {
      files.add(keyFile);
    }
    return isRefused() || deferred != null || files.stream().anyMatch(WatchedFile::isPending)
        ? Set.of()
        : files.stream().map(WatchedFile::path).collect(Collectors.toSet());
  }

  /** What the settings file is called. */
  public String name() {
    return name;
  }

  /**
   * Looks at all files, and makes those with secrets private.
   *
   * @param asked whether a person asked for it: no caution about half-written files, and a refusal
   *     is told again
   */
  public Outcome poll(boolean asked) {
    WatchedFile.Content changed = configFile.look(asked);
    changed = changed == null ? deferred : changed;
    deferred = null;
    if (changed != null) {
      read(changed);
    }
    Outcome outcome = review(configFile.path(), changed != null, asked);
    // A file that has been removed is no mistake in it, so it keeps the speaker from starting.
    if (config == null && changed != null && unreadable == null && backup != null) {
      outcome = startFrom(backup, changed).orElse(outcome);
    }
    secrets.protect();
    return outcome;
  }

  /** Tries the last accepted settings. The next poll returns to the {@code refused} ones. */
  private Optional<Outcome> startFrom(SettingsBackup kept, WatchedFile.Content refused) {
    deferred = refused;
    return kept.read()
        .map(
            content -> {
              take(content);
              return review(kept.path(), /* changed= */ true, /* asked= */ true);
            })
        .filter(Outcome.Applied.class::isInstance);
  }

  /** Judges the settings that were read from {@code origin}, with the files that they name. */
  private Outcome review(Path origin, boolean changed, boolean asked) {
    // A chmod changes no content, so a file that was refused for its permissions is tested again.
    boolean audited = changed || asked || unsafe != null;
    if (audited) {
      SpeakerSettings latest = reading.config();
      unsafe = latest == null ? null : ProgramAudit.fault(origin, latest);
    }
    boolean keysChanged = lookAtKeys(asked);
    boolean passwordsChanged = passwords.look(reading.config(), asked);
    Outcome outcome =
        audited || keysChanged || passwordsChanged ? judge(asked) : new Outcome.Unchanged();
    if (outcome instanceof Outcome.Unchanged
        && config != null
        && keyFaults().isEmpty()
        && !latestKeys.keys().equals(keys)) {
      keys = latestKeys.keys();
      return new Outcome.Rekeyed(keys);
    }
    return outcome;
  }

  private void read(WatchedFile.Content content) {
    switch (content) {
      case WatchedFile.Content.Unreadable(String why, _) ->
          unreadable = name + ": cannot be read: " + why + "; give a YAML file";
      case WatchedFile.Content.Bytes found -> {
        unreadable = null;
        bytes = found.bytes();
        take(bytes);
        if (limit.needsPrevious() && backup != null) {
          backup.read().map(this::parse).map(ConfigFile.Reading::config).ifPresent(limit::previous);
        }
      }
    }
  }

  private void take(byte[] content) {
    reading = parse(content);
    limit.read(reading.config());
  }

  private ConfigFile.Reading parse(byte[] content) {
    return ConfigFile.read(content, host, SettingsFiles.frrSockets(), SettingsFiles.variables());
  }

  private boolean lookAtKeys(boolean asked) {
    SpeakerSettings latest =
        reading.config() != null && settingsFaults().isEmpty() ? reading.config() : config;
    // At a start no settings are in force, and the key file's faults are reported with theirs.
    String keyName = latest == null ? reading.keyFile() : latest.keyFile();
    boolean single = latest == null ? reading.kubernetes() : latest.kubernetes() != null;
    if (keyName == null) {
      return false;
    }
    Path path;
    try {
      path = SettingsFiles.keyFile(folder, keyName);
    } catch (InvalidPathException e) {
      keyFile = null;
      keyUnreadable = SettingsFiles.fault(e);
      return true;
    }
    WatchedFile watched = keyFile;
    if (watched == null || !watched.path().equals(path)) {
      watched = new WatchedFile(path, SettingsFiles.MAX_KEY_BYTES, clock);
      keyFile = watched;
    }
    WatchedFile.Content content = watched.look(asked);
    if (content != null && content.isEmpty() && generatesKey()) {
      // The kubelet shows an empty Secret for up to a minute after a speaker has filled it.
      keyUnreadable = null;
      latestKeys = new KeyFile(keys, List.of());
      return true;
    }
    return switch (content) {
      case null -> false;
      case WatchedFile.Content.Unreadable(String why, boolean missing) -> {
        keyUnreadable = path + ": cannot be read: " + why + "; " + SettingsFiles.keyAdvice(missing);
        yield true;
      }
      case WatchedFile.Content.Bytes found -> {
        keyUnreadable = null;
        String text = Encodings.decode(found.bytes());
        latestKeys = single ? KeyFile.single(text) : KeyFile.parse(text);
        yield true;
      }
    };
  }

  private boolean generatesKey() {
    SpeakerSettings settings = config == null ? reading.config() : config;
    return settings != null && settings.generatesKey();
  }

  private Outcome judge(boolean asked) {
    List<PrivateText> found = new ArrayList<>(settingsFaults());
    // A key or a password may stand in the place of its file's path.
    keyFaults().forEach(it -> found.add(new PrivateText("the key file is unusable", it)));
    passwords.faults().forEach(it -> found.add(new PrivateText("a password file is unusable", it)));
    boolean told = found.equals(faults);
    faults = found;
    if (!found.isEmpty()) {
      // A start with bad settings ends with the exit code for those, whatever the key file is.
      boolean badStart = config == null && reading.config() == null;
      boolean noFile =
          unreadable != null || (keyUnreadable != null && !badStart) || passwords.isAnyUnreadable();
      return told && !asked
          ? new Outcome.Unchanged()
          : new Outcome.Refused(found, noFile, firstFault());
    }
    leftOut = reading.leftOut().stream().map(FileSource::problemOf).toList();
    SpeakerSettings whole =
        defaults.apply(Objects.requireNonNull(reading.config()).withPasswords(passwords.byFile()));
    if (whole.equals(config) && latestKeys.keys().equals(keys)) {
      return told ? new Outcome.Unchanged() : new Outcome.Restored();
    }
    config = whole;
    limit.accept();
    secrets.configure(folder, whole);
    if (backup != null && deferred == null) {
      backup.write(bytes);
    }
    if (whole.bgp().enabled()) {
      frrInUse = whole.frr();
    }
    keys = latestKeys.keys();
    return new Outcome.Applied(whole, keys);
  }

  private static Problem problemOf(OmittedSetting setting) {
    String remedy = setting.remedy();
    return ProblemCode.SETTING_LEFT_OUT.of(
        "The setting %s in line %s is left out, because %s."
            .formatted(setting.path(), setting.line(), setting.cause()),
        Character.toUpperCase(remedy.charAt(0)) + remedy.substring(1) + ".");
  }

  private List<PrivateText> settingsFaults() {
    if (unreadable != null) {
      return List.of(PrivateText.plain(unreadable));
    }
    if (unsafe != null) {
      return List.of(PrivateText.plain(name + ": " + unsafe));
    }
    SpeakerSettings latest = reading.config();
    if (latest == null) {
      return reading.faults().stream().map(fault -> fault.privateText(name)).toList();
    }
    String fault = limit.fault();
    if (fault != null) {
      return List.of(PrivateText.plain(name + ": " + fault));
    }
    List<String> fixed = config == null ? List.of() : RestartKeys.between(config, latest, frrInUse);
    String remedy = "this change needs a restart; restart the speaker, or undo it";
    return fixed.isEmpty()
        ? List.of()
        : List.of(PrivateText.plain(name + ": " + String.join(", ", fixed) + ": " + remedy));
  }

  /** Describes the first of the {@link #settingsFaults}, which come before those of other files. */
  private FirstFault firstFault() {
    if (unreadable != null
        || unsafe != null
        || limit.fault() != null
        || settingsFaults().isEmpty()) {
      return FirstFault.ELSEWHERE;
    }
    return reading.config() == null
        ? FirstFault.at(reading.faults().getFirst().line(), reading.faults().getFirst().column())
        : FirstFault.NEEDS_RESTART;
  }

  private List<String> keyFaults() {
    if (keyUnreadable != null) {
      return List.of(keyUnreadable);
    }
    String path = keyFile == null ? "" : keyFile.path().toString();
    return latestKeys.faults().stream()
        .map(fault -> path + ":" + Math.max(1, fault.line()) + ": " + fault.reason().message())
        .toList();
  }
}
