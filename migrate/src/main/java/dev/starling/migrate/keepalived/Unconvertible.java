package dev.starling.migrate.keepalived;

/** Why {@code balance} cannot replace the virtual servers of a service. */
final class Unconvertible extends Exception {
  private static final long serialVersionUID = 1L;

  /** The advice for a virtual server that only IPVS can run. */
  static final String KEEP = "leave it in keepalived";

  private final transient Directive line;

  Unconvertible(Directive line, String cause) {
    this(line, cause, KEEP);
  }

  Unconvertible(Directive line, String cause, String remedy) {
    super(cause + "; " + remedy);
    this.line = line;
  }

  Directive line() {
    return line;
  }
}
