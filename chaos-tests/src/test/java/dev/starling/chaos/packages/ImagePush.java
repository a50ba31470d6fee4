package dev.starling.chaos.packages;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.Outcome;
import dev.starling.chaos.kube.Registry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A user of {@code bin/image --push}, with a home of their own. The commands run on the control
 * plane's machine, which reaches only the lab.
 */
final class ImagePush {
  private static final String LOGIN =
      "skopeo login --username " + Registry.USER + " --password " + Registry.PASSWORD + " ";

  private final ControlPlane plane;
  private final Path home;
  private final Path program = Path.of(Needs.install("chaos-tests/registry"));
  private final String host;

  ImagePush(ControlPlane plane, Path home) {
    this.plane = plane;
    this.home = home;
    Needs.install("bin/setup", "--push");
    host = Registry.startTls(plane, program, 5000);
  }

  String repository() {
    return host + "/team/starling";
  }

  /** Makes each mistake, and follows the remedy. The user is logged in afterwards. */
  void prepare() throws IOException {
    assertRefused("''", "needs a registry's host");
    assertRefused("team/starling", "needs a registry's host");
    assertRefused(host, "needs a registry's host and a path");
    assertRefused("https://" + repository(), "without a scheme");
    assertRefused(repository() + "@sha256:0", "without a digest");
    assertRefused(host + "x/starling", "optional port");
    assertRefused(host + "/Team", "lower-case");
    assertRefused(repository() + ":-1", "the tag '-1'");
    assertRefused(plane.setup().address() + ":5002/starling", "cannot reach");

    assertRefused(repository(), "is not trusted", ".config/containers/certs.d/" + host + "/ca.crt");
    Registry.trust(plane, host, home.resolve(".config/containers/certs.d"));
    assertRefused(repository(), "needs a login", "skopeo login " + host);
    // lab:wrong
    String outdated = "{\"auths\":{\"" + host + "\":{\"auth\":\"bGFiOndyb25n\"}}}";
    Files.writeString(home.resolve("auth.json"), outdated);
    assertRefused(repository(), "refuses the stored login");
    assertSucceeds(LOGIN + host);

    String plain = Registry.startPlain(plane, program, 5001);
    assertRefused(plain + "/starling", "speaks plain HTTP");
    Files.writeString(
        home.resolve(".config/containers/registries.conf"),
        "[[registry]]\nlocation = \"" + plain + "\"\ninsecure = true\n");
    assertRefused(plain + "/starling", "needs a login");
  }

  /** Pushes the images that {@code SpeakerImage} has made. */
  Outcome push(String arguments) {
    return assertSucceeds(command(arguments));
  }

  /** Returns the commands that a push has printed for the pull Secret, with the lab's login. */
  static String secretCommands(Outcome pushed) {
    return String.join("\n", pushed.error().lines().filter(it -> it.startsWith("  ")).toList())
        .replace("=USER", "=" + Registry.USER)
        .replace("=PASSWORD", "=" + Registry.PASSWORD);
  }

  /** Returns the title of an image in the registry, given by repository, tag and digest. */
  String title(String reference) {
    String format = "'{{index .Labels \"org.opencontainers.image.title\"}}'";
    // skopeo takes a tag or a digest, but not both.
    String pinned = reference.replaceFirst(":[^:/]+@", "@");
    return assertSucceeds("skopeo inspect --format " + format + " docker://" + pinned)
        .output()
        .strip();
  }

  private static String command(String arguments) {
    return "'%s' --if-stale --no-build --push %s"
        .formatted(PackageFiles.HOME.resolve("bin/image"), arguments);
  }

  private void assertRefused(String repository, String... words) {
    Outcome outcome = attempt(command(repository));
    assertThat(outcome.exitCode()).as("%s", outcome).isOne();
    assertThat(outcome.output()).isEmpty();
    assertThat(outcome.error().lines().toList().getLast()).as("%s", outcome).contains(words);
  }

  private Outcome assertSucceeds(String command) {
    Outcome outcome = attempt(command);
    assertThat(outcome.isSuccess()).as("%s%n%s", command, outcome).isTrue();
    return outcome;
  }

  private Outcome attempt(String command) {
    String inLab =
        String.join(" ", requireNonNull(plane.setup().namespace()).command(List.of(command)));
    Map<String, String> environment =
        Map.of(
            "HOME", home.toString(),
            "REGISTRY_AUTH_FILE", home.resolve("auth.json").toString(),
            "NO_PROXY", "*");
    return new UserShell(home).run(inLab, home.resolve("lab").toString(), environment);
  }
}
