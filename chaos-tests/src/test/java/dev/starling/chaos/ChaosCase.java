package dev.starling.chaos;

import static org.assertj.core.api.Assertions.contentOf;

import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests on one lab, which is steady before each of them and made well after it. Both service IPs
 * belong to {@link #owner} while all is well, and to {@link #heir} without it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ChaosCase {
  /** How long a speaker that was told to end may take. */
  protected static final Duration EXIT_LIMIT = Duration.ofSeconds(8);

  private static final long RELOAD_MILLIS = 100;
  private static final Duration RELOAD_LIMIT = Duration.ofSeconds(20);

  /** Labs between two classes of a {@link SharedLab}. The last one ends with the JVM. */
  private static final Map<String, Lab> SHARED = new HashMap<>();

  private final Set<String> drained = new TreeSet<>();
  private boolean steady;

  /** The lab, with a speaker on each node. */
  protected Lab lab;

  /** The keys of its speakers. */
  protected Keys keys;

  /** The names of all nodes. */
  protected List<String> nodes;

  /** The node to which both service IPs belong while all is well. */
  protected String owner;

  /** The node to which they belong without the owner. */
  protected String heir;

  /** What the lab is made of. */
  protected LabSetup setup() {
    return LabSetup.of(5, Needs.lab()).withObserver();
  }

  @BeforeAll
  final void startSpeakers() {
    lab = Objects.requireNonNullElseGet(SHARED.remove(sharedName()), () -> new Lab(setup()));
    keys = new Keys(lab);
    if (!lab.hasSpeaker(lab.plan().firstOwner())) {
      lab.startSpeakersInWaves(lab.plan().nodes());
      lab.awaitJoined();
    } else {
      reconfigure();
    }
    nodes = lab.plan().nodes();
    owner = lab.plan().firstOwner();
    heir = lab.plan().nextOwner();
    Steadiness.await(lab);
  }

  /** Gives the speakers of a shared lab the settings of this class. */
  private void reconfigure() {
    SpeakerSettings wanted = setup().settings().apply(SpeakerSettings.standard(lab.plan()));
    for (String node : lab.plan().nodes()) {
      File file = lab.files().configuration(node).toFile();
      String before = contentOf(file);
      long since = System.nanoTime();
      lab.files().configure(node, wanted);
      if (!contentOf(file).equals(before)) {
        speaker(node).signal(Posix.SIGHUP);
        Patience.await(
            "a reload on " + node,
            RELOAD_LIMIT,
            () ->
                speaker(node).log().eventsSince(since).stream()
                    .anyMatch(it -> it.name().equals("configuration-applied")),
            () -> speaker(node).log().lastLines());
      }
    }
  }

  @AfterEach
  final void isWellAgain() {
    steady = false;
    Watch back = Watch.since(lab, lab.network().heal());
    nodes.forEach(this::startIfEnded);
    // A test that has failed halfway may have left a speaker frozen or drained.
    nodes.forEach(node -> speaker(node).signal(Posix.SIGCONT));
    List.copyOf(drained).forEach(node -> drain(node, false));
    Steadiness.await(lab);
    steady = true;
    judgeReturn(back);
  }

  /** What must hold while whatever a test has left broken is mended. */
  protected void judgeReturn(Watch back) {
    back.briefOverlap().clientEndsAt(owner);
  }

  @AfterAll
  final void close() {
    if (steady && !sharedName().isEmpty()) {
      SHARED.put(sharedName(), lab);
    } else if (lab != null) {
      lab.close();
    }
  }

  private String sharedName() {
    SharedLab shared = getClass().getAnnotation(SharedLab.class);
    return shared == null ? "" : shared.value();
  }

  /** The speaker of a node. */
  protected final Speaker speaker(String node) {
    return lab.speaker(node);
  }

  /** Tells a speaker to end, waits until it has, and starts a new one. */
  protected final void restart(String node, int signal) {
    speaker(node).end(signal);
    startIfEnded(node);
  }

  /** Kills a speaker and waits until it is gone. */
  protected final void kill(String node) {
    speaker(node).end(Posix.SIGKILL);
    speaker(node).awaitEnd(EXIT_LIMIT);
  }

  /** Cuts the cables first: otherwise the nodes' kernels would report the crash. */
  protected final Watch cutPower(String... victims) {
    String cables = Stream.of(victims).map(Network::cut).collect(Collectors.joining());
    Watch watch = Watch.since(lab, lab.network().onSwitch(cables));
    Stream.of(victims).forEach(node -> speaker(node).end(Posix.SIGKILL));
    return watch;
  }

  /** Starts the speaker again if a test has ended it. */
  protected final void startIfEnded(String node) {
    if (speaker(node).isTold()) {
      speaker(node).awaitEnd(EXIT_LIMIT);
      speaker(node).startAgain();
    }
  }

  /** Tells a speaker to hand everything over, or to take part again. */
  protected final void drain(String node, boolean drain) {
    if (drain) {
      drained.add(node);
    } else {
      drained.remove(node);
    }
    lab.files().configure(node, lab.files().settings(node).withDrain(drain));
    speaker(node).signal(Posix.SIGHUP);
    Patience.pause(RELOAD_MILLIS);
  }

  /** All nodes but these, in their order. */
  protected final List<String> others(String... without) {
    List<String> rest = new ArrayList<>(nodes);
    rest.removeAll(List.of(without));
    return rest;
  }
}
