package dev.starling.kube.pod.manifest;

import dev.starling.settings.files.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes the three files of a control-plane node for {@code starling manifest}, below a folder that
 * stands for /etc/kubernetes: the cluster key, the settings and the static Pod.
 *
 * <p>The kubelet starts the Pod as soon as its file appears. So each file is replaced atomically,
 * and the Pod comes last; otherwise the speaker could start without its key or with half of its
 * settings. An existing key stays: if a second run gave n1 a new one, n2 and n3 would no longer
 * understand n1, and both sides would claim the API server's address. {@link #changedBy} lets the
 * command refuse to overwrite an operator's edits. See {@code
 * ManifestCommandTest.theFolderGetsAPrivateKeyThatLaterRunsKeep}.
 */
public final class NodeFolder {
  private final Path key;
  private final Path settings;
  private final Path pod;

  /** Writes nothing yet. */
  public NodeFolder(Path root) {
    key = root.resolve("starling/key");
    settings = root.resolve("starling/starling.yaml");
    pod = root.resolve("manifests/starling-api.yaml");
  }

  /** Returns the existing files that {@link #write} would change. */
  public List<Path> changedBy(String settingsText, String podText) throws IOException {
    List<Path> changed = new ArrayList<>();
    if (differs(settings, settingsText)) {
      changed.add(settings);
    }
    if (differs(pod, podText)) {
      changed.add(pod);
    }
    return changed;
  }

  /**
   * Writes the files, and returns a line about each. An existing key stays. The Pod comes last,
   * because the kubelet starts it at once.
   */
  public List<String> write(String newKey, String settingsText, String podText) throws IOException {
    boolean hasKey = Files.exists(key);
    if (!hasKey) {
      replace(key, newKey + "\n");
    }
    replace(settings, settingsText);
    replace(pod, podText);
    return List.of((hasKey ? "kept " : "wrote ") + key, "wrote " + settings, "wrote " + pod);
  }

  private static boolean differs(Path file, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return Files.exists(file)
        && (Files.size(file) != bytes.length || !Arrays.equals(Files.readAllBytes(file), bytes));
  }

  private static void replace(Path file, String text) throws IOException {
    Path folder = file.resolveSibling("");
    Files.createDirectories(
        folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
    AtomicFile.replaceDurably(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
  }
}
