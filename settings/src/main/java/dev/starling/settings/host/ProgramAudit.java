package dev.starling.settings.host;

import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.health.Check;
import dev.starling.settings.config.health.CheckProbe;
import dev.starling.settings.config.health.Fence;
import dev.starling.settings.config.health.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Tests the programs that a settings file names, without running them. */
public final class ProgramAudit {
  private ProgramAudit() {}

  /**
   * Returns the fault of a settings file that names a program and that others can write, or null.
   */
  public static @Nullable String fault(Path file, SpeakerSettings config) {
    return fault(file, /* written= */ true, config);
  }

  private static @Nullable String fault(Path file, boolean written, SpeakerSettings config) {
    Map<Program, String> programs = programs(config);
    if (programs.isEmpty()) {
      return null;
    }
    String access;
    try {
      access = written ? WriteAccess.ofOthers(file) : WriteAccess.ofFolders(file);
    } catch (IOException e) {
      access = "its permissions cannot be read (" + e.getMessage() + "); correct the path";
    }
    String first = programs.values().iterator().next();
    return access == null
        ? null
        : first + ": programs are refused from a file that others can change: " + access;
  }

  /** Like {@link #fault}, for the path to which a staged file will be copied. */
  public static @Nullable String faultAtDestination(Path file, SpeakerSettings config) {
    return fault(file, /* written= */ false, config);
  }

  /** Warns of each program that cannot run here, that others can change, or that lacks a shell. */
  public static List<String> warnings(SpeakerSettings config) {
    List<String> warnings = new ArrayList<>();
    programs(config)
        .forEach(
            (program, setting) -> {
              try {
                String access = WriteAccess.ofOthers(CommandLines.find(program.file()));
                if (access != null) {
                  warnings.add(setting + ": others can change the program: " + access);
                }
                var _ = CommandLines.of(program);
              } catch (IOException e) {
                warnings.add(setting + ": " + e.getMessage());
              }
            });
    warnings.addAll(ArgumentWarnings.about(config));
    warnings.addAll(WebhookFile.warnings(config));
    return warnings;
  }

  /** Returns each distinct program, with the first setting that names it. */
  static Map<Program, String> programs(SpeakerSettings config) {
    Map<Program, String> programs = new LinkedHashMap<>();
    for (int i = 0; i < config.services().size(); i++) {
      ServiceSettings service = config.services().get(i);
      String path = "services[" + i + "].";
      List<Check> checks = service.checks();
      for (int k = 0; k < checks.size(); k++) {
        if (checks.get(k).test().probe() instanceof CheckProbe.Exec(Program program)) {
          programs.putIfAbsent(program, path + "checks[" + k + "].exec");
        }
      }
      Program onClaim = service.hooks().onClaim();
      if (onClaim != null) {
        programs.putIfAbsent(onClaim, path + "onClaim");
      }
      Program onRelease = service.hooks().onRelease();
      if (onRelease != null) {
        programs.putIfAbsent(onRelease, path + "onRelease");
      }
      Program onStateChange = service.hooks().onStateChange();
      if (onStateChange != null) {
        programs.putIfAbsent(onStateChange, path + "onStateChange");
      }
      Program onStandbyChange = service.hooks().onStandbyChange();
      if (onStandbyChange != null) {
        programs.putIfAbsent(onStandbyChange, path + "onStandbyChange");
      }
      service.hooks().ofFeatures().forEach((name, it) -> programs.putIfAbsent(it, path + name));
    }
    Fence fence = config.fence();
    if (fence != null) {
      programs.putIfAbsent(fence.program(), "fenceCommand");
    }
    return programs;
  }
}
