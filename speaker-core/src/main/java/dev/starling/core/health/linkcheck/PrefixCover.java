package dev.starling.core.health.linkcheck;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Covers some IPs of an ascending sequence with few prefixes that contain none of the others. */
final class PrefixCover {
  private final int limit;
  private final SortedSet<Subnet> prefixes = new TreeSet<>();
  private final List<ServiceIp> run = new ArrayList<>();
  private @Nullable ServiceIp lastSpared;

  /** Creates a cover that leaves out the highest IPs if they need more than {@code limit}. */
  PrefixCover(int limit) {
    this.limit = limit;
  }

  void add(ServiceIp ip, boolean covered) {
    if (covered) {
      run.add(ip);
    } else {
      coverRun(ip);
      lastSpared = ip;
    }
  }

  /** Returns the result, after the last IP. */
  SortedSet<Subnet> prefixes() {
    coverRun(null);
    return prefixes;
  }

  private void coverRun(@Nullable ServiceIp nextSpared) {
    for (ServiceIp ip : run) {
      if (prefixes.size() < limit && (prefixes.isEmpty() || !prefixes.last().contains(ip))) {
        prefixes.add(
            new Subnet(ip, Math.max(lengthWithout(ip, lastSpared), lengthWithout(ip, nextSpared))));
      }
    }
    run.clear();
  }

  /** Returns the length of the shortest prefix of {@code ip} that excludes {@code other}. */
  private static int lengthWithout(ServiceIp ip, @Nullable ServiceIp other) {
    if (other == null || other.isIpv6() != ip.isIpv6()) {
      return 0;
    }
    byte[] one = ip.address().getAddress();
    byte[] two = other.address().getAddress();
    int at = Arrays.mismatch(one, two);
    int sameBits =
        Integer.numberOfLeadingZeros((one[at] ^ two[at]) & 0xff) - (Integer.SIZE - Byte.SIZE);
    return Byte.SIZE * at + sameBits + 1;
  }
}
