package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.packages.Blocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs the commands of docs/guides/metallb.md in a user's folder, which has the files that they
 * name.
 */
final class MetalLbPage {
  private final ControlPlane plane;
  private final Namespace machine;
  private final Path page;
  private final Path folder;

  MetalLbPage(ControlPlane plane, Namespace machine, MetalLb metalLb) throws IOException {
    this.plane = plane;
    this.machine = machine;
    Path home = plane.setup().tools().home().toRealPath();
    page = home.resolve("docs/guides/metallb.md");
    folder = plane.newFolder("user");
    Path checkout = Files.createDirectory(folder.resolve("starling"));
    Command.run(List.of("cp", "-r", home.resolve("kustomize").toString(), checkout.toString()));
    Files.writeString(folder.resolve("metallb-native.yaml"), metalLb.manifest());
    Path own = Files.createDirectory(folder.resolve("my-starling"));
    Files.writeString(own.resolve("kustomization.yaml"), block("yaml", "components/assign"));
  }

  /** Runs the one block that contains {@code mark}. Without kubelets no rollout can be awaited. */
  void run(String mark) throws IOException {
    String script =
        block("", mark)
            .lines()
            .filter(line -> !line.contains("rollout status"))
            .collect(Collectors.joining("\n"));
    KubeTools tools = plane.setup().tools();
    Command.run(
        machine.command(
            List.of(
                "env",
                "--chdir=" + folder,
                "PATH=" + tools.folder() + ":" + System.getenv("PATH"),
                "KUBECONFIG=" + plane.kubeconfig(),
                "KUBECACHEDIR=" + folder.resolve("cache"),
                "KUBERC=off",
                "bash",
                "-euo",
                "pipefail",
                "-c",
                script)));
  }

  private String block(String language, String mark) throws IOException {
    List<String> found = Blocks.of(page, language).stream().filter(b -> b.contains(mark)).toList();
    assertThat(found).as("blocks of %s with %s", page, mark).hasSize(1);
    return found.getFirst();
  }
}
