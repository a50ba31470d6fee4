package dev.starling.settings.config;

/**
 * A setting that an earlier release has accepted, and that is not applied because it is unsafe.
 * Unlike a {@link Fault} it quotes no text of the file, so the status may show it.
 *
 * @param line where, from 1
 * @param path the setting, such as {@code services[2].connections.drain}
 * @param cause why the setting is unsafe, as a clause
 * @param remedy what the user can do
 */
public record OmittedSetting(int line, String path, String cause, String remedy) {}
