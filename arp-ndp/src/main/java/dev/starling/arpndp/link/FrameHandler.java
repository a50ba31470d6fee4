package dev.starling.arpndp.link;

/** Handles a link's frames on its capture thread. Must not block. */
@FunctionalInterface
public interface FrameHandler {
  /**
   * Handles the first {@code length} bytes of {@code frame}.
   *
   * @param out the buffer for the answer, of {@link #ANSWER_BUFFER} bytes
   * @return the answer's length, or less than 1 for no answer
   */
  int respond(byte[] frame, int length, byte[] out);

  /** The maximum length of an answer, in bytes. */
  int ANSWER_BUFFER = 128;
}
