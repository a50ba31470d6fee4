package dev.starling.kube.write.frrk8s.rules;

/**
 * A change of this node's {@code FRRConfiguration}, and thus of the routes that frr-k8s sends.
 * {@link FrrK8sReconciler} returns it, and {@code FrrK8sClient} sends it. The reconciler also
 * compares it with the last one that succeeded, to see whether a write is needed.
 */
public sealed interface FrrK8sWrite {
  /**
   * Creates or replaces it.
   *
   * @param patch a JSON patch. Unlike server-side apply, it removes what others have added
   */
  record Put(String object, String patch) implements FrrK8sWrite {
    /** Leaves out the bodies, which may have a password. */
    @Override
    public String toString() {
      return "Put";
    }
  }

  /** Deletes it, which ends all routes of this speaker. */
  record Delete() implements FrrK8sWrite {}
}
