package dev.starling.chaos.image;

import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.SpeakerImage;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Runs the image's Java, jars and AOT cache as a plain process of this machine: as fast as in a
 * Pod, and without a kubelet.
 */
public final class ImageLauncher {
  private ImageLauncher() {}

  /**
   * Makes the image if need be; skips the test where that fails.
   *
   * @param folder an empty one, for what the launcher needs
   * @return the program to start in the place of {@code bin/starling}, after {@link #admit}
   */
  public static Path in(Path folder) throws IOException, InterruptedException {
    SpeakerImage.assumeMade();
    Path tar = Needs.home().resolve("target/image/starling-amd64.tar");
    OciImage image = OciImage.open(tar, folder.resolve("layout"));
    Path root = folder.resolve("root");
    image.unpack(root);
    Path launcher = folder.resolve("speaker");
    // The cache holds for these paths alone.
    String script =
        """
        #!/usr/bin/env bash
        exec unshare --mount bash -c '
          set -eu
          mount -t tmpfs tmpfs /opt
          mkdir /opt/java /opt/starling
          mount --bind "$0/opt/java" /opt/java
          mount --bind "$0/opt/starling" /opt/starling
          server=$(<"$0/../environment")
          mount --bind "$0/../var" /var
          exec env $server %s /opt/java/bin/java @/opt/starling/java.args "$@"
        ' '%s' "$@"
        """
            .formatted(String.join(" ", image.texts("Env")), root);
    Files.writeString(launcher, script);
    return Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Gives the speakers of the launcher in {@code folder} what a kubelet gives to a Pod. */
  public static void admit(Path folder, ControlPlane plane, String token) throws IOException {
    Path account =
        Files.createDirectories(folder.resolve("var/run/secrets/kubernetes.io/serviceaccount"));
    Files.copy(plane.authorityCertificate(), account.resolve("ca.crt"));
    Files.writeString(account.resolve("token"), token);
    URI server = URI.create(plane.url());
    Files.writeString(
        folder.resolve("environment"),
        "KUBERNETES_SERVICE_HOST=%s KUBERNETES_SERVICE_PORT=%s"
            .formatted(server.getHost(), server.getPort()));
  }
}
