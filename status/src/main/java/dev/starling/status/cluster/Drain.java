package dev.starling.status.cluster;

import java.util.List;

/** The reasons and the progress of a drain. */
public record Drain(List<String> reasons, boolean handingOver) {

  /**
   * Decodes the field {@code why} of a draining speaker, such as "drain: true, CORDONED; drained".
   * Released speakers report a drain in no other form.
   */
  public static Drain parse(String why) {
    return new Drain(List.of(why.split(";", 2)[0].split(", ", -1)), why.endsWith("; handing over"));
  }
}
