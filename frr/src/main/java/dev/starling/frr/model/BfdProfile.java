package dev.starling.frr.model;

import org.jspecify.annotations.Nullable;

/**
 * The parameters of a BFD session.
 *
 * @param minimumTtl for a multihop session; null for FRR's default
 */
public record BfdProfile(
    int receiveMillis,
    int transmitMillis,
    int multiplier,
    boolean echo,
    int echoMillis,
    boolean passive,
    @Nullable Integer minimumTtl) {
  /** The defaults of FRR and MetalLB. */
  public static final BfdProfile DEFAULT =
      new BfdProfile(
          /* receiveMillis= */ 300,
          /* transmitMillis= */ 300,
          /* multiplier= */ 3,
          /* echo= */ false,
          /* echoMillis= */ 50,
          /* passive= */ false,
          /* minimumTtl= */ null);

  private static final int MILLIS_MIN = 10;
  private static final int MILLIS_MAX = 60_000;

  public BfdProfile {
    NumberRanges.check("the receive interval in ms", receiveMillis, MILLIS_MIN, MILLIS_MAX);
    NumberRanges.check("the transmit interval in ms", transmitMillis, MILLIS_MIN, MILLIS_MAX);
    NumberRanges.check("the echo interval in ms", echoMillis, MILLIS_MIN, MILLIS_MAX);
    NumberRanges.check("the detection multiplier", multiplier, 2, 255);
    if (minimumTtl != null) {
      NumberRanges.check("the minimum TTL", minimumTtl, 1, 254);
    }
  }

  public BfdProfile withoutEcho() {
    return new BfdProfile(
        receiveMillis, transmitMillis, multiplier, false, echoMillis, passive, minimumTtl);
  }
}
