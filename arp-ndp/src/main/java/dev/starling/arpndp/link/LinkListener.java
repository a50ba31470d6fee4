package dev.starling.arpndp.link;

/** Is notified when a link ends. */
@FunctionalInterface
public interface LinkListener {
  /**
   * Called once on the capture thread, after {@code link} has freed its resources. Must not block.
   *
   * @param detail the error message, or empty
   */
  void linkEnded(Link link, LinkEnd end, String detail);
}
