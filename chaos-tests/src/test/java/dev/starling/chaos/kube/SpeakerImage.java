package dev.starling.chaos.kube;

import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.lab.KubeLabSetup;
import java.nio.file.Path;

/** The speaker's image, made by {@code bin/image} where it is not there or older than the jars. */
public final class SpeakerImage {

  private SpeakerImage() {}

  /** The archive that {@link #assumeMade} makes. */
  static Path archive() {
    return KubeLabSetup.imageIn(Needs.home());
  }

  /** Makes it, which takes a minute, if need be; where that fails the test is skipped. */
  public static void assumeMade() {
    Needs.install("bin/image", "--if-stale", "--no-build");
  }

  /** Makes FRR's image in the same way, and returns its archive. */
  public static Path assumeFrrMade() {
    Needs.install("bin/image", "--if-stale", "--frr");
    String speaker = String.valueOf(archive().getFileName());
    return archive().resolveSibling(speaker.replace("starling-", "starling-frr-"));
  }
}
