package dev.starling.speaker.announce.link;

import dev.starling.core.announce.l2.LinkPlan;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The interfaces of a host, as a test sets them. */
public final class FakeInterfaces implements LinkPlan.Interfaces {
  final SortedSet<String> all = new TreeSet<>();
  final SortedSet<String> likely = new TreeSet<>();
  @Nullable String bindLink;
  int listings;

  @Override
  public boolean forwardsIpv6(String name) {
    return false;
  }

  @Override
  public @Nullable String withAddress(InetAddress address) {
    return bindLink;
  }

  @Override
  public SortedSet<String> names() {
    listings++;
    return all;
  }

  @Override
  public List<String> likeliestFirst(SortedSet<String> names) {
    return names.stream().sorted(Comparator.comparing(name -> !likely.contains(name))).toList();
  }
}
