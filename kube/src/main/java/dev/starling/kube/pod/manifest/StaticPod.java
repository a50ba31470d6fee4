package dev.starling.kube.pod.manifest;

import dev.starling.settings.config.bgp.FrrSettings;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Fills in the manifest of the static Pod for a control-plane node, for {@code starling manifest}.
 *
 * <p>A speaker that holds the API server's own address cannot come from a DaemonSet: the kubelet
 * would need that address to learn of the Pod. A <i>static Pod</i> is one that the kubelet starts
 * from a file, with no API server. With BGP it gets a second container for FRR, and a folder for
 * the sockets that the two share.
 *
 * <p>The template is filled by replacing text, so the caller checks each image with {@link
 * #isImage}. {@code ManifestCommandTest} checks the result.
 */
public final class StaticPod {
  /** The image of the DaemonSet in {@code manifests/}. */
  public static final String DEFAULT_IMAGE = "localhost/starling:dev";

  /** The folder with the settings and the key, on the node and in the container. */
  public static final String FOLDER = "/etc/kubernetes/starling";

  /** The DaemonSet has 7946, or 7947 beside MetalLB. */
  static final int PORT = 7948;

  static final int HTTP_PORT = 7475;

  static final String FRR_SOCKETS = "/run/starling-frr";

  private StaticPod() {}

  /** Whether {@code image} has the characters of an image reference. */
  public static boolean isImage(String image) {
    return image.matches("[a-zA-Z0-9\\[][\\w.:/@\\[\\]-]{0,510}[\\w]") && !image.contains("//");
  }

  /** Returns the image of FRR that belongs to a speaker's; null if that is named by its digest. */
  public static @Nullable String frrImageOf(String image) {
    return image.contains("@") ? null : image.replaceFirst("(:[^:/\\]]*)?$", "-frr$1");
  }

  /** Returns the manifest, for images that {@link #isImage} accepts. */
  public static String text(String image, String frrImage, PodSettings settings) {
    String pod = resource("static-pod.yaml");
    return (settings.frr() ? withFrr(pod, settings.capabilities()) : pod)
        .replace("@FOLDER@", FOLDER)
        .replace("@PORT@", Integer.toString(settings.port()))
        .replace("@HTTP_PORT@", Integer.toString(settings.httpPort()))
        .replace("@FRR_IMAGE@", frrImage)
        .replace("@IMAGE@", image);
  }

  private static String withFrr(String pod, List<String> capabilities) {
    String variable = "        - {name: " + FrrSettings.SOCKETS_VARIABLE + ", value: @SOCKETS@}\n";
    String mount = "        - {name: frr, mountPath: @SOCKETS@}\n";
    return pod.replace("\n      ports:\n", "\n" + variable + "      ports:\n")
        .replace("\n  volumes:\n", "\n" + mount + resource("frr-container.yaml"))
        .replace("@SOCKETS@", FRR_SOCKETS)
        .replace("@CAPABILITIES@", String.join(", ", capabilities))
        .replace("@MEMORY@", capabilities.contains("SYS_ADMIN") ? "64Mi" : "32Mi");
  }

  private static String resource(String name) {
    var stream = Objects.requireNonNull(StaticPod.class.getResourceAsStream(name));
    try (Reader template = new InputStreamReader(stream, StandardCharsets.UTF_8)) {
      return template.readAllAsString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
