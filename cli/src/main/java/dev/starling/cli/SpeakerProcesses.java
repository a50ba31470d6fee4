package dev.starling.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds the speakers among this host's processes. */
final class SpeakerProcesses {
  private SpeakerProcesses() {}

  /** Returns the speakers of all users and namespaces. */
  static Stream<ProcessHandle> all() {
    return ProcessHandle.allProcesses().filter(SpeakerProcesses::isSpeaker);
  }

  /** Whether a process is in this network namespace. Only root may test another user's. */
  static boolean sharesNetwork(ProcessHandle process) {
    try {
      return Files.isSameFile(file(process, "ns/net"), Path.of("/proc/self/ns/net"));
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean isSpeaker(ProcessHandle process) {
    try {
      String line = Files.readString(file(process, "cmdline"), StandardCharsets.ISO_8859_1);
      return line.contains("\0dev.starling.speaker.Main\0") && line.contains("\0speaker\0");
    } catch (IOException _) {
      // It has ended.
      return false;
    }
  }

  private static Path file(ProcessHandle process, String name) {
    return Path.of("/proc", Long.toString(process.pid()), name);
  }
}
