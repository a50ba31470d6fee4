package dev.starling.kube.pod.manifest;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings file that {@code starling manifest} generates for the speakers on the control-plane
 * nodes. They hold the one address by which the kubelets and {@code kubectl} reach the API servers.
 *
 * <p>Those speakers cannot read their peers and IPs from the API server, whose address they
 * provide. So this file lists both, and is the same on each node. It also has a health check: if
 * n1's API server fails or shuts down while n1 stays up, the address moves to n2. The cluster name
 * and the ports differ from those of the DaemonSet, whose speakers may run on the same nodes.
 * Without this record an operator would have to write all that by hand. See {@code
 * ManifestCommandTest.theSettingsServeEachNodeAndMatchThePod}.
 *
 * @param peers all control-plane nodes
 * @param ips the addresses of the API server
 * @param apiPort the port of the API server on each node
 * @param client for an API server that refuses anonymous requests
 * @param routers null without BGP
 */
public record ApiServerSettings(
    List<Peer> peers,
    List<ServiceIp> ips,
    int apiPort,
    @Nullable ClientCertificate client,
    @Nullable Ingress ingress,
    @Nullable ApiServerRouters routers,
    boolean keepsConnections) {
  /** A control-plane node. */
  public record Peer(String name, ServiceIp address) {}

  /** The paths of two PEM files. */
  public record ClientCertificate(String certFile, String keyFile) {}

  /**
   * The addresses of an ingress controller.
   *
   * @param check the URL of its health endpoint, or a TCP port
   */
  public record Ingress(List<ServiceIp> ips, String check) {}

  /**
   * Returns the file. The caller validates it with the settings parser. With {@code balances}, all
   * ready API servers share the connections.
   */
  public String text(boolean balances) {
    StringBuilder text = new StringBuilder();
    text.append(
        """
        # The same file on each control-plane node.
        # The cluster name and the ports differ from those of the DaemonSet.
        cluster: starling-api
        port: %s
        http: {port: %s}
        keyFile: key
        """
            .formatted(StaticPod.PORT, StaticPod.HTTP_PORT));
    if (peers.size() == 1) {
      text.append("# Remove this line when you add a second node.\noneNodeCluster: true\n");
    }
    text.append("peers:\n");
    for (Peer peer : peers) {
      text.append(
          "  - {name: %s, address: %s}\n"
              .formatted(quoted(peer.name()), quoted(peer.address().text())));
    }
    if (routers != null) {
      text.append(routers.text());
    }
    if (keepsConnections) {
      text.append("connections: {drain: 5m, reset: true}\n");
    }
    if (hasOwners()) {
      text.append(
          keepsConnections || balances ? "# A" : "# Each move breaks open connections, so a");
      text.append(" recovered node waits before it takes an IP back.\nfailback: 30s\n");
    }
    text.append("services:\n");
    text.append(service("api-server", ips, apiCheck()));
    if (balances) {
      text.append("    balance: {ports: [tcp/%s]}\n".formatted(apiPort));
    }
    if (ingress != null) {
      String check =
          ingress.check().matches("[0-9]+")
              ? "tcp: " + ingress.check()
              : "http: " + quoted(ingress.check());
      text.append(service("ingress", ingress.ips(), List.of(check)));
    }
    return text.toString();
  }

  /** {@code /readyz} and not {@code /livez}: only the former fails during a shutdown. */
  private List<String> apiCheck() {
    String url = "http: " + quoted("https://127.0.0.1:" + apiPort + "/readyz");
    String timeout = "timeout: 2s";
    return client == null
        ? List.of(url, timeout)
        : List.of(
            url,
            timeout,
            "certFile: " + quoted(client.certFile()),
            "keyFile: " + quoted(client.keyFile()));
  }

  private boolean hasOwners() {
    return routers == null || routers.layer2();
  }

  private String placement() {
    if (routers == null) {
      return "together: true";
    }
    return hasOwners() ? "announce: [l2, bgp]\n    together: true" : "announce: [bgp]";
  }

  private String service(String name, List<ServiceIp> ips, List<String> check) {
    return """
          - name: %s
            ips: [%s]
            %s
            address: healthy
            checks:
              - %s
        """
        .formatted(
            name,
            ips.stream().map(ip -> quoted(ip.text())).collect(Collectors.joining(", ")),
            placement(),
            String.join("\n        ", check));
  }

  static String quoted(String text) {
    return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }
}
