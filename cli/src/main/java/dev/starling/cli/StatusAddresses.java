package dev.starling.cli;

import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.host.SettingsFiles;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Where {@code starling status} looks for a speaker if the command line names none. */
public final class StatusAddresses {
  public static final String DEFAULT = "127.0.0.1:7473";

  private StatusAddresses() {}

  /**
   * Returns the address in the settings, and then the default: a speaker keeps its address until it
   * restarts.
   */
  public static List<String> of(Path settings, Consumer<String> warning) {
    SpeakerSettings config;
    try {
      config = SettingsFiles.reading(settings).config();
    } catch (IOException _) {
      // The command needs no settings, and most users may not read them.
      return List.of(DEFAULT);
    }
    if (config == null) {
      warning.accept(settings + " has faults, so its http settings are not used");
      return List.of(DEFAULT);
    }
    return Stream.of(text(config.http().address()), DEFAULT).distinct().toList();
  }

  /** Returns the HOST:PORT that reaches a speaker which listens at {@code socket}. */
  public static String text(InetSocketAddress socket) {
    InetAddress address = socket.getAddress();
    String host = address.isAnyLocalAddress() ? "127.0.0.1" : address.getHostAddress();
    boolean brackets = address instanceof Inet6Address && !address.isAnyLocalAddress();
    return (brackets ? "[" + host + "]" : host) + ":" + socket.getPort();
  }
}
