package dev.starling.status.node;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Searches a list of the status that is in the order of its IPs. */
public final class SortedIps {
  private SortedIps() {}

  /**
   * Returns the element of an IP, or null. A speaker's lists make each element when it is read, and
   * a binary search reads 15 of 20,000.
   */
  public static <T> @Nullable T find(List<T> sorted, Function<T, String> ipOf, ServiceIp ip) {
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      T element = sorted.get(middle);
      int order = ServiceIp.of(ipOf.apply(element)).compareTo(ip);
      if (order == 0) {
        return element;
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle;
    }
    return null;
  }
}
