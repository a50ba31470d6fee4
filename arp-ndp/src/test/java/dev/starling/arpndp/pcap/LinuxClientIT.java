package dev.starling.arpndp.pcap;

import static dev.starling.arpndp.pcap.LinkPair.FAR;
import static dev.starling.arpndp.responder.ReferenceTable.OWN;
import static dev.starling.arpndp.responder.ReferenceTable.STRANGER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.arpndp.netns.Requirements;
import dev.starling.arpndp.responder.AnswerTable;
import dev.starling.arpndp.responder.Radar;
import dev.starling.arpndp.responder.ReferenceTable;
import dev.starling.arpndp.responder.Responder;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which MAC address a Linux client keeps. The test delivers the answers, and so orders them. */
class LinuxClientIT {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Responder responder = responder(ReferenceTable.answerTable());
  private final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
  private LinkPair pair;
  private PcapLink near;

  @BeforeAll
  static void require() {
    Requirements.capture();
  }

  @BeforeEach
  void connect() {
    pair = new LinkPair(OWN);
    near =
        pair.openNear(
            CaptureFilter.ALL,
            (frame, length, _) -> {
              frames.add(Arrays.copyOf(frame, length));
              return 0;
            });
    set("ipv6/conf/far/accept_dad", 0);
    set("ipv6/conf/far/disable_ipv6", 0);
    pair.farSpace.ip("address", "add", "10.7.0.1/24", "dev", FAR);
    pair.farSpace.ip("address", "add", "2001:db8:7::1/64", "dev", FAR, "nodad");
  }

  @AfterEach
  void disconnect() {
    near.close();
    pair.close();
  }

  static List<InetAddress> ips() {
    return List.of(ReferenceTable.V4, ReferenceTable.V6);
  }

  @ParameterizedTest
  @MethodSource("ips")
  void aNewClientAcceptsTheFirstAnswer(InetAddress ip) throws InterruptedException {
    sendTo(ip);
    deliver(answer(responder, nextQuestion()));

    awaitEntry(ip, OWN + " REACHABLE");
  }

  @ParameterizedTest
  @MethodSource("ips")
  void aNewClientStaysWithAnotherHostThatAnsweredFirst(InetAddress ip) throws InterruptedException {
    Responder other = responder(AnswerTable.of(STRANGER, ips(), List.of()).withOwned(ips()));
    sendTo(ip);
    byte[] question = nextQuestion();
    deliver(answer(other, question));
    deliver(answer(responder, question));

    await()
        .during(Duration.ofMillis(200))
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(entry(ip)).contains(STRANGER.toString()));
  }

  @Test
  void aClientThatKeepsADeadHostsAddressWhileItMulticastsIsCorrected() throws InterruptedException {
    InetAddress ip = ReferenceTable.V6;
    set("ipv6/neigh/far/ucast_solicit", 0);
    set("ipv6/neigh/far/mcast_resolicit", 60);
    pair.farSpace.ip(
        "neigh",
        "add",
        ip.getHostAddress(),
        "lladdr",
        STRANGER.toString(),
        "dev",
        FAR,
        "nud",
        "probe");

    deliver(answer(responder, nextQuestion()));
    deliver(answer(responder, nextQuestion()));

    awaitEntry(ip, OWN + " REACHABLE");
  }

  private static Responder responder(AnswerTable table) {
    var made =
        new Responder(System::nanoTime, () -> Long.MAX_VALUE, Radar.DEAF, Responder.answerLimit());
    made.publish(table);
    return made;
  }

  /** Returns an empty frame for silence. */
  private static byte[] answer(Responder by, byte[] question) {
    byte[] out = new byte[Responder.LONGEST_ANSWER];
    return Arrays.copyOf(out, Math.max(0, by.respond(question, question.length, out)));
  }

  private byte[] nextQuestion() throws InterruptedException {
    while (true) {
      byte[] frame = frames.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      if (frame == null) {
        throw new AssertionError("the client does not ask");
      }
      if (answer(responder(ReferenceTable.answerTable()), frame).length > 0) {
        return frame;
      }
    }
  }

  private void deliver(byte[] frame) {
    near.send(frame, frame.length);
  }

  private void sendTo(InetAddress ip) {
    pair.farSpace.exec("bash", "-c", "echo >/dev/udp/" + ip.getHostAddress() + "/9");
  }

  private void set(String sysctl, int value) {
    pair.farSpace.exec("sh", "-c", "echo " + value + " >/proc/sys/net/" + sysctl);
  }

  private String entry(InetAddress ip) {
    return pair.farSpace.exec("ip", "neigh", "show", ip.getHostAddress());
  }

  private void awaitEntry(InetAddress ip, String expected) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(entry(ip)).contains(expected));
  }
}
