package dev.starling.speaker.manifest;

import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The static Pod for a control-plane node. */
public final class StaticPod {
  /** The image of the DaemonSet in {@code manifests/}. */
  public static final String DEFAULT_IMAGE = "localhost/starling:dev";

  /** The folder with the settings and the key, on the node and in the container. */
  public static final String FOLDER = "/etc/kubernetes/starling";

  /** The DaemonSet has 7946, or 7947 beside MetalLB. */
  static final int PORT = 7948;

  static final int HTTP_PORT = 7475;

  private StaticPod() {}

  /** Whether {@code image} has the characters of an image reference. */
  public static boolean isImage(String image) {
    return image.matches("[a-zA-Z0-9\\[][\\w.:/@\\[\\]-]{0,510}[\\w]") && !image.contains("//");
  }

  /** Returns the manifest, for an image that {@link #isImage} accepts. */
  public static String text(String image) {
    var stream = Objects.requireNonNull(StaticPod.class.getResourceAsStream("static-pod.yaml"));
    try (Reader template = new InputStreamReader(stream, StandardCharsets.UTF_8)) {
      return template
          .readAllAsString()
          .replace("@FOLDER@", FOLDER)
          .replace("@PORT@", Integer.toString(PORT))
          .replace("@HTTP_PORT@", Integer.toString(HTTP_PORT))
          .replace("@IMAGE@", image);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
