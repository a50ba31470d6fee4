package dev.starling.core.cluster;

import java.util.List;

/**
 * The reasons and the progress of a drain. The status and the reports between members carry them in
 * the field {@code why}, as in "drain: true, CORDONED; drained". Members of other releases read
 * that form, so it is a wire format, and only this record writes and reads it.
 */
public record DrainReport(List<String> reasons, boolean handingOver) {
  private static final String HANDING_OVER = "; handing over";

  public String encode() {
    return String.join(", ", reasons) + (handingOver ? HANDING_OVER : "; drained");
  }

  public static DrainReport decode(String why) {
    return new DrainReport(
        List.of(why.split(";", 2)[0].split(", ", -1)), why.endsWith(HANDING_OVER));
  }
}
