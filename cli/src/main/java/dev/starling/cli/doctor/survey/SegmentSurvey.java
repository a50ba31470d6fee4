package dev.starling.cli.doctor.survey;

import dev.starling.arpndp.link.FrameHandler;
import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.link.LinkListener;
import dev.starling.arpndp.link.SendResult;
import dev.starling.arpndp.pcap.CaptureFilter;
import dev.starling.arpndp.pcap.OpenResult;
import dev.starling.arpndp.pcap.PcapLink;
import dev.starling.arpndp.responder.WitnessProbe;
import dev.starling.arpndp.wire.ArpPacket;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.arpndp.wire.NeighborAdvertisement;
import dev.starling.arpndp.wire.Parsed;
import dev.starling.cli.doctor.rules.AnnouncerCheck;
import dev.starling.cli.doctor.rules.AnnouncerCheck.Question;
import dev.starling.cli.doctor.rules.HostAddressCheck;
import dev.starling.cli.doctor.rules.HostFacts;
import dev.starling.election.ServiceIp;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Asks the segment who has some IPs. ARP probes come from 0.0.0.0 and solicitations from the link's
 * own address, so no cache learns a service IP from them.
 */
final class SegmentSurvey {
  private static final int ROUNDS = 2;
  private static final int LINKS_MAX = 8;
  private static final int ANSWERS_MAX = 8;
  private static final Duration BETWEEN_FRAMES = Duration.ofMillis(1);
  private static final Duration AFTER_ROUND = Duration.ofMillis(300);

  private final Map<Question, Set<String>> answers = new ConcurrentHashMap<>();
  private final Set<String> obstacles = new TreeSet<>();
  private final Map<String, PcapLink> open = new HashMap<>();
  private boolean libraryMissing;

  private SegmentSurvey() {}

  /** Sends each question twice, and collects the answers. */
  static AnnouncerCheck.Survey ask(HostFacts host, List<Question> questions) {
    SegmentSurvey probe = new SegmentSurvey();
    List<String> links = questions.stream().map(Question::link).distinct().toList();
    if (links.size() > LINKS_MAX) {
      probe.obstacles.add("Only the first " + LINKS_MAX + " links were asked.");
    }
    Set<ServiceIp> ips = questions.stream().map(Question::ip).collect(Collectors.toSet());
    try {
      links.stream()
          .limit(LINKS_MAX)
          .forEach(name -> probe.open(host.links().getOrDefault(name, LinkInfo.absent(name))));
      for (int round = 0; round < ROUNDS && !probe.open.isEmpty(); round++) {
        questions.forEach(question -> probe.send(question, ips));
        LockSupport.parkNanos(AFTER_ROUND.toNanos());
      }
    } finally {
      probe.open.values().forEach(PcapLink::close);
    }
    return new AnnouncerCheck.Survey(
        probe.answers, List.copyOf(probe.obstacles), probe.libraryMissing);
  }

  private void open(LinkInfo info) {
    FrameHandler handler =
        (frame, length, _) -> {
          received(info.name(), frame, length);
          return 0;
        };
    LinkListener listener = (_, _, _) -> {};
    switch (PcapLink.open(info, CaptureFilter.ALL, handler, listener)) {
      case OpenResult.Opened(PcapLink link) -> open.put(info.name(), link);
      case OpenResult.Refused(OpenResult.Reason reason, String detail) -> {
        libraryMissing |= reason == OpenResult.Reason.NO_LIBRARY;
        obstacles.add(
            switch (reason) {
              case NOT_PERMITTED -> "Asking the segment needs CAP_NET_RAW; run as root.";
              case NO_LIBRARY -> "Asking the segment needs libpcap.";
              case NOT_USABLE ->
                  "Cannot ask on " + info.name() + ": " + HostAddressCheck.whyUnusable(info) + ".";
              case NOT_ETHERNET, FAILED -> "Cannot ask on " + info.name() + ": " + detail + ".";
            });
      }
    }
  }

  private void send(Question question, Set<ServiceIp> asked) {
    PcapLink link = open.get(question.link());
    MacAddress mac = link == null ? null : link.info().mac();
    if (link == null || mac == null) {
      return;
    }
    List<InetAddress> own =
        link.info().addresses().stream()
            .filter(each -> each instanceof Inet6Address && !asked.contains(new ServiceIp(each)))
            .toList();
    byte[] frame = WitnessProbe.frame(question.ip().address(), mac, own).orElse(null);
    if (frame == null) {
      obstacles.add("Cannot ask for IPv6 on " + question.link() + ", which has no such address.");
      return;
    }
    answers.putIfAbsent(question, ConcurrentHashMap.newKeySet());
    if (!link.info().usable() || link.send(frame, frame.length) != SendResult.SENT) {
      obstacles.add("Cannot send on " + question.link() + ".");
    }
    LockSupport.parkNanos(BETWEEN_FRAMES.toNanos());
  }

  private void received(String link, byte[] frame, int length) {
    if (ArpPacket.parse(frame, length) instanceof Parsed.Ok<ArpPacket>(ArpPacket arp)) {
      if (arp.operation() == ArpPacket.Operation.REPLY) {
        note(link, arp.senderIp(), arp.senderMac());
      }
    } else if (NeighborAdvertisement.parse(frame, length)
        instanceof Parsed.Ok<NeighborAdvertisement>(NeighborAdvertisement advertisement)) {
      note(link, advertisement.target(), advertisement.ethernet().source());
    }
  }

  private void note(String link, InetAddress ip, MacAddress mac) {
    Set<String> macs = answers.get(new Question(link, new ServiceIp(ip)));
    if (macs != null && macs.size() < ANSWERS_MAX) {
      macs.add(mac.toString());
    }
  }
}
