package dev.starling.membership.jgroups;

import dev.starling.membership.Keyring;
import dev.starling.membership.MasterKey;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.View;
import dev.starling.membership.detect.Detector;
import dev.starling.membership.detect.DetectorEffect;
import dev.starling.membership.detect.DetectorSettings;
import dev.starling.membership.detect.Signal;
import dev.starling.membership.jgroups.peers.ExpectedHosts;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.IpAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rehearses evictions, so that the JVM has compiled them before the first real one. Two protocol
 * stacks exchange sealed frames in memory. In each round they get a view with a third member that
 * does not exist, and the coordinator suspects it. No socket is opened.
 */
public final class ViewRehearsal {
  private static final Logger LOG = LoggerFactory.getLogger(ViewRehearsal.class);

  /** The detectors' timers never fire, so a pause of this process evicts no member. */
  private static final DetectorSettings IDLE =
      DetectorSettings.of(Duration.ofDays(1), Duration.ofDays(4), 2);

  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final int WAITING_MAX = 256;

  /** The frames in transit and the reports of views. The caller's thread handles both. */
  private final BlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>(WAITING_MAX);

  private final List<Node> nodes = new ArrayList<>();
  private final Keyring keys =
      new Keyring(List.of(new MasterKey(new byte[MasterKey.LENGTH_BYTES])));
  private long views;

  private ViewRehearsal() {}

  /**
   * Runs the rounds, and calls {@code giveWay} before each. A failure only ends the rehearsal.
   *
   * @return how many evictions have reached both members
   */
  public static int run(int rounds, Runnable giveWay) throws InterruptedException {
    WireIds.chooseLists();
    var rehearsal = new ViewRehearsal();
    int done = 0;
    try {
      rehearsal.connect();
      for (; done < rounds; done++) {
        giveWay.run();
        if (!rehearsal.evict(new MemberId(0, done))) {
          break;
        }
      }
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      LOG.debug("the rehearsal of views has failed", e);
    } finally {
      rehearsal.nodes.forEach(Node::close);
    }
    return done;
  }

  private void connect() throws Exception {
    WireIds.register();
    for (int number = 1; number <= 2; number++) {
      var node = new Node(number);
      nodes.add(node);
      node.channel.connect(node.config.cluster());
    }
  }

  private boolean evict(MemberId absent) throws InterruptedException {
    Node coordinator = nodes.getFirst();
    Node other = nodes.getLast();
    List<MemberId> all = List.of(coordinator.self, other.self, absent);
    views += 2;
    for (Node node : nodes) {
      for (int i = 0; i < all.size(); i++) {
        node.stack
            .transport()
            .addPhysicalAddressToCache(
                JGroupsAddresses.address(all.get(i)), new IpAddress(at(i + 1)));
      }
      node.install(all);
    }
    var alert = new DetectorEffect.Send(coordinator.self, new Signal.Alert(absent));
    other.stack.detector().step(_ -> List.of(alert));
    coordinator
        .stack
        .detector()
        .step(
            _ ->
                List.of(
                    new DetectorEffect.Suspect(
                        absent, /* lastHeardNanos= */ 0, /* silent= */ true, /* first= */ true)));
    while (coordinator.view <= views || other.view <= views || !inbox.isEmpty()) {
      Runnable next = inbox.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
      if (next == null) {
        return false;
      }
      next.run();
    }
    nodes.forEach(node -> node.stack.detector().viewTaken(all.subList(0, 2)));
    return true;
  }

  private static InetSocketAddress at(int number) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), number);
  }

  /** One of the two members that exist. */
  private final class Node implements Membership.Listener {
    private final MemberId self;
    private final Config config;
    private final ProtocolStack stack;
    private final JChannel channel;

    /** The sequence number of its last view. */
    private long view;

    Node(int number) throws Exception {
      self = new MemberId(number, 0);
      config =
          new Config(
              "rehearsal-" + number,
              "rehearsal",
              at(number),
              IDLE,
              keys,
              List.of(),
              new Config.Policy(Duration.ZERO, /* onlyExpected= */ false),
              new SplittableRandom(number));
      var hosts = new ExpectedHosts(self.node());
      var listener = new SerialListener(this);
      var wire =
          new Wire(
              new Gate(config, hosts, number, System.nanoTime(), () -> {}), hosts, config.bind());
      var detector =
          new DetectorProtocol(
              new Detector(self, IDLE),
              listener,
              wire,
              null,
              ParkingAlarm::new,
              () -> {},
              () -> {});
      stack = ProtocolStack.of(wire, detector, hosts, listener, _ -> {});
      channel = stack.channel(config, self, listener);
    }

    void install(List<MemberId> members) {
      List<Address> addresses = members.stream().<Address>map(JGroupsAddresses::address).toList();
      GMS gms = channel.getProtocolStack().findProtocol(GMS.class);
      gms.installView(new org.jgroups.View(addresses.getFirst(), views, addresses));
    }

    /** A member that is alone leaves without waiting for a reply. */
    void close() {
      if (channel.isConnected()) {
        views += 2;
        install(List.of(self));
      }
      channel.close();
    }

    @Override
    public void viewInstalled(View installed, long nanos) {
      var _ = inbox.offer(() -> view = installed.id().sequence());
    }

    @Override
    public void messageReceived(MemberId from, byte[] payload, long nanos) {}

    @Override
    public void suspected(MemberId member, long lastHeardNanos, boolean silent, long nanos) {}

    @Override
    public void outsiderHeard(Membership.Outsider outsider, long nanos) {}
  }

  /** A transport whose frames go to the {@link #inbox}. */
  private final class Wire extends SealedTransport {
    private final IpAddress own;

    Wire(Gate gate, ExpectedHosts hosts, InetSocketAddress own) {
      super(gate, hosts);
      this.own = new IpAddress(own);
    }

    @Override
    boolean hasSockets() {
      return false;
    }

    @Override
    protected void createSockets() {}

    @Override
    protected void startThreads() {}

    @Override
    protected IpAddress createLocalAddress() {
      return own;
    }

    @Override
    protected void _send(InetAddress host, int port, byte[] frame, int offset, int length) {
      var _ = inbox.offer(() -> deliver(port, frame));
    }

    private void deliver(int port, byte[] frame) {
      if (port <= nodes.size()) {
        nodes.get(port - 1).stack.transport().receive(own, frame, 0, frame.length);
      }
    }
  }
}
