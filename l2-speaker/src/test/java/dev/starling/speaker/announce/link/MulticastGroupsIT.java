package dev.starling.speaker.announce.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Real memberships of the loopback interface, which take no rights. */
class MulticastGroupsIT {
  private static final SortedSet<ServiceIp> IPS =
      new TreeSet<>(List.of(ServiceIp.of("192.0.2.80"), ServiceIp.of("2001:db8::5a:71e5")));

  /** The group of the second one, as the kernel writes it. */
  private static final String GROUP = "ff0200000000000000000001ff5a71e5";

  private final List<Throwable> broken = new CopyOnWriteArrayList<>();

  @Test
  void aLinkThatIsDroppedLeavesItsGroupsAndJoinsThemWhenItIsWantedAgain() throws IOException {
    LinkInfo lo = loopback();
    try (MulticastGroups groups = new MulticastGroups(broken::add)) {
      groups.keep(lo, IPS, false);
      await().until(MulticastGroupsIT::isMember);

      groups.keep(LinkInfo.absent("lo"), new TreeSet<>(), false);
      await().until(() -> !isMember());

      groups.keep(lo, IPS, false);
      await().until(MulticastGroupsIT::isMember);
      groups.keep(LinkInfo.absent("lo"), new TreeSet<>(), false);
      await().until(() -> !isMember());
    }
    assertThat(broken).isEmpty();
  }

  /** As if it could be captured: it has no address of its own. */
  private static LinkInfo loopback() throws IOException {
    int index = NetworkInterface.getByName("lo").getIndex();
    MacAddress mac = FakeOpener.MAC;
    return new LinkInfo("lo", true, index, true, true, 0, mac, false, "", 65_536, List.of());
  }

  private static boolean isMember() throws IOException {
    return Files.readString(Path.of("/proc/self/net/igmp6")).contains(GROUP);
  }
}
