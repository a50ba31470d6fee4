package dev.starling.kube.pod.manifest;

import dev.starling.election.ServiceIp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code bgp} of the settings that {@code starling manifest} generates for the
 * control-plane nodes; see {@link ApiServerSettings}. With it, each node announces the API server's
 * address to its routers. Without it the address is announced only on layer 2, which needs all
 * those nodes on one segment.
 *
 * <p>The values come from the command line. This record quotes them, so that none can change the
 * structure of the YAML, and leaves their validation to the settings parser. See {@code
 * ManifestCommandTest.eachNodeAnnouncesToItsOwnRouters}.
 *
 * @param layer2 whether the addresses are also announced on layer 2
 */
public record ApiServerRouters(
    String localAs,
    String peerAs,
    List<Session> sessions,
    @Nullable String passwordFile,
    boolean bfd,
    boolean layer2) {
  /** A router. {@code node} is null if every node peers with it. */
  public record Session(@Nullable String node, ServiceIp router) {}

  String text() {
    StringBuilder text =
        new StringBuilder("bgp:\n  localAs: %s\n  peers:\n".formatted(scalar(localAs)));
    for (Session session : sessions) {
      text.append("    - {address: " + ApiServerSettings.quoted(session.router.text()))
          .append(", as: " + scalar(peerAs))
          .append(
              session.node == null
                  ? ""
                  : ", nodes: [" + ApiServerSettings.quoted(session.node) + "]")
          .append(
              passwordFile == null
                  ? ""
                  : ", passwordFile: " + ApiServerSettings.quoted(passwordFile))
          .append(bfd ? ", bfd: true}\n" : "}\n");
    }
    return text.toString();
  }

  private static String scalar(String as) {
    return as.matches("[0-9]+|internal|external") ? as : ApiServerSettings.quoted(as);
  }
}
