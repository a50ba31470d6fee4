package dev.starling.kube.write.frrk8s.rules;

/** A change of the node's FRRConfiguration. */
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

  record Delete() implements FrrK8sWrite {}
}
