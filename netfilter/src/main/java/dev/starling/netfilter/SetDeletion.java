package dev.starling.netfilter;

import dev.starling.arpndp.netlink.NetlinkChannel;
import dev.starling.arpndp.netlink.NetlinkException;
import dev.starling.arpndp.netlink.NetlinkRefusedException;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Tests whether a rule can delete an element of a set. On Enterprise Linux 8 it cannot. */
public final class SetDeletion {
  /**
   * With the value {@code false}, this system property lets tests run the rules for such kernels.
   */
  public static final String PROPERTY = "starling.setDeletion";

  /** The longest tick of a kernel. A shorter timeout would count as none. */
  static final long TICK_MILLIS = 10;

  private static volatile @Nullable Boolean supported;

  private SetDeletion() {}

  /** Asks the kernel until it has given an answer once, and returns whether it can delete. */
  static boolean checkSupport() {
    if (supported == null) {
      supported = test();
    }
    return Boolean.TRUE.equals(supported) && !"false".equals(System.getProperty(PROPERTY));
  }

  /** Returns null if the kernel fails for another reason. */
  private static @Nullable Boolean test() {
    try (var netlink = NetlinkChannel.netfilter()) {
      var batch = new Batch(netlink, Obstacles.TABLE);
      batch.add(Batch.NEW_TABLE, Family.IPV4);
      batch.add(Batch.NEW_CHAIN, Family.IPV4).text(Batch.CHAIN_NAME, "check");
      Sets.addFlows(batch, Family.IPV4, "check", 1, Duration.ofSeconds(1));
      new Rule(batch, Family.IPV4, "check").flow().delete("check").proceed();
      batch.check();
      return true;
    } catch (IOException e) {
      return (e instanceof NetlinkRefusedException it && it.errno == NetlinkException.EOPNOTSUPP)
          ? false
          : null;
    }
  }
}
