package dev.starling.core.ownership.servicelist;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class ServiceListFuzzTest {
  @FuzzTest
  void anAcceptedListRefusesExactlyTheIpsOutsideItsOwnableRanges(byte[] bytes) {
    ServiceList list =
        ServiceList.parse(IntStream.range(0, bytes.length).mapToObj(i -> bytes[i]).toList());
    if (list == null) {
      return;
    }
    assertThat(ServiceList.parse(list.encode())).isEqualTo(list);
    SortedMap<ServiceIp, String> ips = new TreeMap<>(Map.of(ServiceIp.of("192.0.2.1"), ""));
    for (ServiceList.Range range : list.ranges()) {
      Stream.of(range.first(), range.last(), LocalServices.successor(range.last()))
          .forEach(ip -> ips.put(ip, ""));
    }
    List<ServiceIp> expected =
        ips.keySet().stream()
            .filter(ip -> list.complete() || ip.compareTo(list.ranges().getLast().last()) <= 0)
            .filter(
                ip ->
                    list.ranges().stream()
                        .noneMatch(
                            range ->
                                range.ownable()
                                    && range.first().compareTo(ip) <= 0
                                    && ip.compareTo(range.last()) <= 0))
            .toList();
    assertThat(list.refused(ips)).isEqualTo(expected);
    assertThat(new Difference("b", list, list, new TreeMap<>()).get().peer()).isEqualTo("b");
  }
}
