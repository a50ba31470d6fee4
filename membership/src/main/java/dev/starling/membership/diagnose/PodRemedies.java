package dev.starling.membership.diagnose;

import dev.starling.membership.PeerProblem;

/** The remedies on Kubernetes, where Pods give the peers and their names, and a Secret the key. */
public final class PodRemedies {
  private static final String PODS =
      "`kubectl get pods -A -o wide -l app.kubernetes.io/name=starling`";

  private PodRemedies() {}

  /** Replaces a remedy that only a host with its own settings file can follow. */
  public static PeerProblem apply(PeerProblem problem, int port) {
    String remedy =
        switch (problem.cause()) {
          case PEER_SILENT ->
              "Check the Node and its Pod: "
                  + PODS
                  + ". If both run, allow UDP port "
                  + port
                  + " both ways. If the Node is gone for good, delete it.";
          case KEY_MISMATCH, CLUSTER_MISMATCH ->
              "Finish the rollout, or delete the speaker's Pod that has the old Secret or ConfigMap;"
                  + " `starling status` shows the key ids of each.";
          case NODE_NAME_MISMATCH, DUPLICATE_NODE_NAME ->
              "Leave `node` and `bind` out of the settings, and delete the old Node of a renamed machine: "
                  + PODS
                  + " must show each IP once.";
          case UNEXPECTED_SENDER ->
              "If "
                  + PODS
                  + " shows that IP, check that this speaker reaches the API server. If not, stop that speaker.";
          case CANNOT_BIND ->
              "Check that the Node has its InternalIP on a link. If another program has the port"
                  + " (`ss -ulpn` on the node), stop it, or give all speakers another `port`.";
          default -> problem.remedy();
        };
    return new PeerProblem(problem.cause(), problem.peer(), problem.message(), remedy);
  }
}
