package dev.starling.speaker.source.file;

import dev.starling.frr.model.Password;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.bgp.PasswordFile;
import dev.starling.settings.config.bgp.PeerEntry;
import dev.starling.settings.host.SettingsFiles;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The password files of this node's BGP peers. Of one thread. */
final class PasswordFiles {
  private final Path settings;
  private final InstantSource clock;
  private final Map<String, WatchedFile> watched = new HashMap<>();
  private final Map<String, PasswordFile> latest = new HashMap<>();
  private List<PeerEntry> peers = List.of();

  PasswordFiles(Path settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
  }

  /** Looks at the files that {@code config} names, and returns whether one has changed. */
  boolean look(@Nullable SpeakerSettings config, boolean asked) {
    peers = config == null ? List.of() : config.bgpSection().peersOf(config.node());
    Set<String> names =
        peers.stream()
            .map(PeerEntry::passwordFile)
            .filter(Objects::nonNull)
            .collect(Collectors.toSet());
    watched.keySet().retainAll(names);
    latest.keySet().retainAll(names);
    boolean changed = false;
    for (String name : names) {
      PasswordFile found = look(name, asked);
      if (found != null) {
        latest.put(name, found);
        changed = true;
      }
    }
    return changed;
  }

  private @Nullable PasswordFile look(String name, boolean asked) {
    Path path;
    try {
      path = SettingsFiles.keyFile(settings, name);
    } catch (InvalidPathException e) {
      return PasswordFile.unreadable(name, "not a path in this locale");
    }
    WatchedFile file =
        watched.computeIfAbsent(name, _ -> new WatchedFile(path, PasswordFile.BYTES_MAX, clock));
    return switch (file.look(asked)) {
      case null -> null;
      case WatchedFile.Content.Unreadable(String why, _) -> PasswordFile.unreadable(name, why);
      case WatchedFile.Content.Bytes found -> PasswordFile.of(name, found.bytes());
    };
  }

  Collection<WatchedFile> files() {
    return watched.values();
  }

  /** Returns the good passwords, by the name that the settings give their file. */
  Map<String, Password> byFile() {
    Map<String, Password> passwords = new HashMap<>();
    latest.forEach(
        (name, file) -> {
          if (file.password() != null) {
            passwords.put(name, file.password());
          }
        });
    return passwords;
  }

  List<String> faults() {
    List<String> faults = new ArrayList<>();
    for (PeerEntry peer : peers) {
      PasswordFile file = latest.get(peer.passwordFile());
      if (file != null && file.password() == null) {
        faults.add(settings + ": " + file.faultOf(peer));
      }
    }
    return faults;
  }

  boolean isAnyUnreadable() {
    return latest.values().stream().anyMatch(file -> !file.readable());
  }
}
