package dev.starling.core.connections.balance.buckets;

import dev.starling.core.connections.requests.KernelReport;
import java.util.List;

/**
 * What the edges tell the core about the kernel's bucket tables and the flows that they divide. The
 * collections must not be modified.
 */
public sealed interface BucketReport extends KernelReport.OfFeature {
  /** Whether the kernel accepts the bucket tables; reported when that changes. */
  record Divided(boolean accepted) implements BucketReport {}

  /** The tables of this request are in force. */
  record TablesWritten(BucketRequest.Divide request) implements BucketReport {}

  /** A sample of one second's handshakes, in no order; reported while this node divides flows. */
  record Handshakes(List<Handshake> sample) implements BucketReport {}

  /**
   * For each family, whether replies to clients behind a router leave by a link of a balanced IP;
   * reported on each change.
   */
  record ReturnRoutes(boolean ipv4, boolean ipv6) implements BucketReport {
    public static final ReturnRoutes NONE = new ReturnRoutes(/* ipv4= */ false, /* ipv6= */ false);
  }
}
