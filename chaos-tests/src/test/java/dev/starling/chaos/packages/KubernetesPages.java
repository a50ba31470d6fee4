package dev.starling.chaos.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The pages of the manual about Kubernetes. */
final class KubernetesPages {
  static final Path INSTALL = page("getting-started/kubernetes.md");
  static final Path ADDRESSES = page("guides/kubernetes-addresses.md");
  static final Path KEYS = page("guides/kubernetes-keys.md");
  static final Path METALLB = page("guides/metallb.md");
  static final Path REFERENCE = page("reference/kubernetes.md");
  static final Path MONITORING = page("guides/monitoring.md");
  static final List<Path> ALL = List.of(INSTALL, ADDRESSES, KEYS, METALLB, REFERENCE, MONITORING);

  private KubernetesPages() {}

  /** The text of all pages. */
  static String text() throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path page : ALL) {
      text.append(Files.readString(page));
    }
    return text.toString();
  }

  /** The code blocks of all pages in the given language. */
  static List<String> blocks(String language) throws IOException {
    List<String> blocks = new ArrayList<>();
    for (Path page : ALL) {
      blocks.addAll(Blocks.of(page, language));
    }
    return blocks;
  }

  private static Path page(String name) {
    return PackageFiles.HOME.resolve("docs").resolve(name);
  }
}
