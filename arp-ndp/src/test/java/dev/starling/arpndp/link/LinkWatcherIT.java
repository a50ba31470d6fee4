package dev.starling.arpndp.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.arpndp.netns.NetworkNamespace;
import dev.starling.arpndp.netns.Requirements;
import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of real interfaces in a namespace. Unless a case subscribes, the watcher only polls. */
class LinkWatcherIT {
  /** Three times what is promised, for a machine that is busy with other tests. */
  private static final Duration PROMPTLY = Duration.ofMillis(750);

  private static final String WATCHED = "watched";

  private BlockingQueue<LinkInfo> changes = new LinkedBlockingQueue<>();
  private NetworkNamespace near;
  private NetworkNamespace far;
  private LinkWatcher watcher;

  @BeforeAll
  static void require() {
    Requirements.namespaces();
  }

  @BeforeEach
  void watch() {
    near = NetworkNamespace.create();
    far = NetworkNamespace.create();
    near.connect(WATCHED, far, "other");
    watcher =
        new LinkWatcher(near.mountSysfs(), () -> new AddressEvents(null), changes::add, () -> {});
    watcher.watch(List.of(WATCHED, "missing"));
  }

  @AfterEach
  void stop() {
    watcher.close();
    near.close();
    far.close();
  }

  @Test
  void tellsTheStateAtFirstAlsoOfWhatIsMissing() throws InterruptedException {
    assertThat(next()).isEqualTo(LinkInfo.absent("missing"));
    LinkInfo link = next();
    assertThat(link.name()).isEqualTo(WATCHED);
    assertThat(link.index()).isEqualTo(near.index(WATCHED));
    assertThat(link.usable()).isTrue();
    assertThat(link.mtu()).isEqualTo(1500);
    assertThat(changes.poll(300, TimeUnit.MILLISECONDS)).isNull();
  }

  @Test
  void tellsOfDownAndUp() {
    waitFor(LinkInfo::usable);

    near.ip("link", "set", WATCHED, "down");
    waitFor(link -> link.present() && !link.up() && !link.usable());

    near.ip("link", "set", WATCHED, "up");
    waitFor(LinkInfo::usable);
  }

  @Test
  void tellsOfTheCarrier() {
    waitFor(LinkInfo::usable);

    far.ip("link", "set", "other", "down");
    waitFor(link -> link.up() && !link.carrier() && link.canBeOpened() && !link.usable());

    far.ip("link", "set", "other", "up");
    waitFor(LinkInfo::usable);
  }

  @Test
  void tellsOfAFlapThatIsShorterThanAPoll() {
    LinkInfo before = waitFor(LinkInfo::usable);

    far.ip("link", "set", "other", "down");
    far.ip("link", "set", "other", "up");

    waitFor(link -> link.usable() && link.carrierChanges() > before.carrierChanges());
  }

  @Test
  void tellsOfAnotherMacAddress() {
    LinkInfo before = waitFor(LinkInfo::usable);

    near.ip("link", "set", WATCHED, "address", "02:00:00:00:12:34");

    MacAddress mac = MacAddress.parse("02:00:00:00:12:34").orElseThrow();
    LinkInfo after = waitFor(link -> mac.equals(link.mac()));
    assertThat(after.sameDevice(before)).isFalse();
    assertThat(after.index()).isEqualTo(before.index());
  }

  @Test
  void tellsOfAnInterfaceThatIsGoneAndOfItsSuccessor() {
    LinkInfo before = waitFor(LinkInfo::usable);

    near.ip("link", "del", WATCHED);
    waitFor(link -> !link.present());

    near.connect(WATCHED, far, "other");
    LinkInfo after = waitFor(LinkInfo::usable);
    assertThat(after.sameDevice(before)).isFalse();
  }

  @Test
  void followsTheNameToAnotherInterface() {
    LinkInfo before = waitFor(LinkInfo::usable);
    await().during(LinkWatcher.INTERVAL.multipliedBy(3)).until(changes::isEmpty);
    near.ip("link", "set", WATCHED, "down");
    near.ip("link", "set", WATCHED, "name", "former");
    near.connect(WATCHED, far, "next");
    waitFor(link -> link.usable() && link.index() != before.index());

    far.ip("link", "set", "next", "down");

    waitFor(link -> link.up() && !link.carrier());
  }

  @Test
  void tellsOfABridgePort() {
    waitFor(LinkInfo::usable);
    near.ip("link", "add", "bridge", "type", "bridge");

    near.ip("link", "set", WATCHED, "master", "bridge");

    waitFor(link -> link.portOf().equals("bridge") && !link.canBeOpened());
  }

  @Test
  void watchesOtherInterfacesWhenTold() {
    waitFor(LinkInfo::usable);
    near.ip("link", "add", "second", "type", "veth", "peer", "name", "third");

    watcher.watch(List.of("second"));

    waitFor(link -> link.name().equals("second") && link.present());
    near.ip("link", "del", WATCHED);
    watcher.watch(List.of("second", WATCHED));
    waitFor(link -> link.name().equals(WATCHED) && !link.present());
    assertThat(watcher.faults()).isZero();
  }

  @Test
  void anEventTellsWhatNoPollReads() {
    watcher.close();
    Path sysfs = near.mountSysfs();
    AtomicInteger hostChanges = new AtomicInteger();
    watcher =
        near.call(
            () ->
                new LinkWatcher(
                    sysfs, AddressEvents::withLinks, changes::add, hostChanges::incrementAndGet));
    watcher.watch(List.of(WATCHED));
    near.ip("link", "set", WATCHED, "mtu", "1400");
    waitFor(link -> link.mtu() == 1400);
    near.ip("address", "add", "10.7.0.1/24", "dev", WATCHED);
    waitFor(link -> link.addresses().contains(InetAddress.ofLiteral("10.7.0.1")));
    int before = hostChanges.get();
    near.ip("link", "add", "unwatched", "type", "bridge");
    await().until(() -> hostChanges.get() > before);
  }

  @Test
  void eventsTellOfEveryChangeThatThePollOfTheCarrierMisses() {
    subscribeIn(near);
    LinkInfo before = waitFor(LinkInfo::usable);
    MacAddress mac = MacAddress.parse("02:00:00:00:12:34").orElseThrow();
    near.ip("link", "set", WATCHED, "address", mac.toString());
    waitFor(link -> mac.equals(link.mac()));
    near.ip("link", "set", WATCHED, "arp", "off");
    waitFor(LinkInfo::noArp);
    near.ip("link", "add", "bridge", "type", "bridge");
    near.ip("link", "set", WATCHED, "master", "bridge");
    waitFor(link -> link.portOf().equals("bridge"));
    near.ip("link", "set", WATCHED, "down");
    waitFor(link -> link.present() && !link.up());
    near.ip("link", "del", WATCHED);
    waitFor(link -> !link.present());
    near.connect(WATCHED, far, "other");
    waitFor(link -> link.usable() && link.index() != before.index());
  }

  @Test
  void tellsOfALostCarrierWhoseEventDoesNotCome() {
    try (NetworkNamespace quiet = NetworkNamespace.create()) {
      reconnect(50, 50);
      subscribeIn(quiet);
      waitFor(LinkInfo::usable);
      await().during(LinkWatcher.INTERVAL.multipliedBy(3)).until(changes::isEmpty);
      far.ip("link", "set", "other", "down");
      waitFor(link -> link.up() && !link.carrier());
    }
  }

  private void subscribeIn(NetworkNamespace namespace) {
    watcher.close();
    Path sysfs = near.mountSysfs();
    // The first watcher may still report.
    changes = new LinkedBlockingQueue<>();
    watcher =
        namespace.call(
            () -> new LinkWatcher(sysfs, AddressEvents::withLinks, changes::add, () -> {}));
    watcher.watch(List.of(WATCHED));
  }

  @Test
  void pollsACardsCarrierFourTimesASecondOnlyWhileTheCardIsUp() {
    reconnect(50, 50);
    subscribeIn(near);
    waitFor(LinkInfo::usable);
    long beganNanos = System.nanoTime();
    long before = watcher.polls();
    await().until(() -> watcher.polls() >= before + 6);
    assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
        .isGreaterThan(LinkWatcher.INTERVAL.multipliedBy(7));

    near.ip("link", "set", WATCHED, "down");
    waitFor(link -> !link.up());
    awaitRest();
  }

  @Test
  void doesNotPollALinkWhoseEventsComeAtOnce() {
    reconnect(50, 51);
    subscribeIn(near);
    waitFor(LinkInfo::usable);
    awaitRest();
    assertThat(Duration.ofNanos(System.nanoTime() - watcher.lastPollNanos())).isLessThan(PROMPTLY);

    // Each change falls into the second for which the kernel delays the events of cards.
    for (int round = 0; round < 3; round++) {
      far.ip("link", "set", "other", "down");
      waitFor(link -> link.up() && !link.carrier());
      far.ip("link", "set", "other", "up");
      waitFor(LinkInfo::usable);
    }
  }

  @Test
  void aWatcherThatHangsAfterAnEventCountsAsStuck() {
    watcher.close();
    Path sysfs = near.mountSysfs();
    var driver = new Semaphore(1);
    watcher =
        near.call(
            () ->
                new LinkWatcher(
                    sysfs, AddressEvents::withLinks, _ -> {}, driver::acquireUninterruptibly));
    await().until(() -> watcher.polls() > 0);
    near.ip("link", "add", "unwatched", "type", "bridge");
    await().until(() -> System.nanoTime() - watcher.lastPollNanos() > PROMPTLY.toNanos());
    driver.release(100);
  }

  /** The kernel treats a veth like a card if both ends have the same index. */
  private void reconnect(int index, int peerIndex) {
    near.ip("link", "del", WATCHED);
    near.connect(WATCHED, index, far, "other", peerIndex);
  }

  private void awaitRest() {
    var seen = new AtomicLong(-1);
    await()
        .pollInterval(PROMPTLY.multipliedBy(2))
        .until(() -> seen.getAndSet(watcher.polls()) == watcher.polls());
  }

  @Test
  void readsTheAddressesOfAnInterface() {
    near.ip("address", "add", "10.7.0.1/24", "dev", WATCHED);

    List<LinkInfo.Assigned> addresses = near.call(() -> InterfaceFiles.addresses(WATCHED));

    assertThat(addresses).contains(new LinkInfo.Assigned(InetAddress.ofLiteral("10.7.0.1"), 24));
    assertThat(near.call(() -> InterfaceFiles.addresses("missing"))).isEmpty();
  }

  private LinkInfo next() throws InterruptedException {
    LinkInfo link = changes.poll(5, TimeUnit.SECONDS);
    if (link == null) {
      throw new AssertionError("no change was told");
    }
    return link;
  }

  private LinkInfo waitFor(Predicate<LinkInfo> wanted) {
    return await()
        .atMost(PROMPTLY)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> lastMatch(wanted), found -> !found.isEmpty())
        .getLast();
  }

  private List<LinkInfo> lastMatch(Predicate<LinkInfo> wanted) {
    LinkInfo link = changes.poll();
    return link != null && wanted.test(link) ? List.of(link) : List.of();
  }
}
