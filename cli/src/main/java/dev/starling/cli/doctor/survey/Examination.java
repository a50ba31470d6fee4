package dev.starling.cli.doctor.survey;

import dev.starling.cli.check.HostWarning;
import dev.starling.cli.doctor.DoctorFeature;
import dev.starling.cli.doctor.rules.AnnouncerCheck;
import dev.starling.cli.doctor.rules.AnnouncerCheck.Question;
import dev.starling.cli.doctor.rules.BgpSessionCheck;
import dev.starling.cli.doctor.rules.CapabilityCheck;
import dev.starling.cli.doctor.rules.ConnectionCheck;
import dev.starling.cli.doctor.rules.ContactCheck;
import dev.starling.cli.doctor.rules.CpuCheck;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.doctor.rules.HostAddressCheck;
import dev.starling.cli.doctor.rules.HostFacts;
import dev.starling.cli.doctor.rules.KernelArpCheck;
import dev.starling.cli.doctor.rules.PeerContact;
import dev.starling.cli.doctor.rules.ReversePathCheck;
import dev.starling.cli.doctor.rules.SpeakerView;
import dev.starling.cli.doctor.rules.Target;
import dev.starling.cli.doctor.rules.Topic;
import dev.starling.cli.feature.CommandFeatures;
import dev.starling.election.ServiceIp;
import dev.starling.membership.KeyText;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the probes that the settings call for, and hands their facts to the checks. */
public final class Examination {
  /** How many service IPs the segment is asked for. */
  public static final int IPS_MAX = 256;

  /** In a Pod the doctor shares the speaker's memory limit, and must not get it killed. */
  private static final long HEADROOM_BYTES_MIN = 48L << 20;

  private static final String NO_MEMORY = "Too little memory is left below the cgroup's limit.";

  /**
   * What the command has read.
   *
   * @param keys those of the key file; empty if it cannot be used
   * @param hostWarnings what {@code starling check} says about this host
   * @param speakerRuns whether something listens at the speaker's HTTP address
   * @param view null if no speaker has answered
   */
  public record Inputs(
      Path file,
      SpeakerSettings config,
      List<KeyText> keys,
      List<HostWarning> hostWarnings,
      boolean speakerRuns,
      @Nullable SpeakerView view) {}

  private final Inputs inputs;
  private final SpeakerSettings config;
  private final @Nullable SpeakerView view;
  private final boolean kubernetes;
  private final boolean roomy = ProcessSurvey.SELF.memoryHeadroom() >= HEADROOM_BYTES_MIN;
  private final List<Finding> found = new ArrayList<>();

  private Examination(Inputs inputs) {
    this.inputs = inputs;
    config = inputs.config();
    view = inputs.view();
    kubernetes = config.kubernetes() != null;
  }

  /** Returns the findings of every check that needs the settings. */
  public static List<Finding> run(Inputs inputs) {
    Examination examination = new Examination(inputs);
    examination.all();
    return examination.found;
  }

  private void all() {
    Job<List<Finding>> rights = new Job<>("rights", this::rights);
    process();
    connections();
    try {
      network(new HostSurvey());
    } catch (IOException e) {
      Stream.of(Topic.ADDRESSES, Topic.KERNEL_ARP, Topic.RP_FILTER, Topic.ANNOUNCERS)
          .filter(topic -> found.stream().noneMatch(finding -> finding.check() == topic))
          .forEach(topic -> found.add(unfinished(topic, e)));
    }
    try {
      found.addAll(rights.result());
    } catch (IOException e) {
      found.add(unfinished(Topic.API_RIGHTS, e));
    }
  }

  private static Finding unfinished(Topic topic, IOException cause) {
    return topic.skipped("The check did not finish: " + cause.getMessage() + ".");
  }

  private void connections() {
    found.addAll(ConnectionSurvey.table());
    try {
      if (ConnectionCheck.applies(config) || (view != null && ConnectionCheck.applies(view))) {
        found.addAll(ConnectionSurvey.findings(config, view));
      }
    } catch (IOException e) {
      found.add(unfinished(Topic.CONNECTIONS, e));
    }
  }

  private List<Finding> rights() {
    KubernetesSection kube = config.kubernetes();
    if (kube == null) {
      return List.of(Topic.API_RIGHTS.skipped("The settings do not use Kubernetes."));
    }
    return roomy
        ? RightsSurvey.findings(config, kube)
        : List.of(Topic.API_RIGHTS.skipped(NO_MEMORY));
  }

  private void process() {
    ProcessSurvey speaker =
        inputs.speakerRuns() ? ProcessSurvey.ofSpeaker(inputs.file()).orElse(null) : null;
    found.addAll(
        CpuCheck.judge(
            speaker == null ? ProcessSurvey.hostLoad() : speaker.load(), view, kubernetes));
    if (speaker == null && inputs.speakerRuns()) {
      found.add(
          Topic.CAPABILITIES.skipped(
              "The speaker's process is not visible; run as root, or in its container."));
      return;
    }
    try {
      var privileges = (speaker == null ? ProcessSurvey.SELF : speaker).privileges();
      found.addAll(CapabilityCheck.judge(config, privileges));
      found.addAll(ContainerSurvey.findings(config, privileges));
    } catch (IOException e) {
      found.add(unfinished(Topic.CAPABILITIES, e));
    }
  }

  private void network(HostSurvey probe) throws IOException {
    HostFacts host = probe.facts();
    List<Target> targets = Target.all(config, view, host);
    probe.readLinks(targets);
    List<Target> asked = asked(targets);
    Job<AnnouncerCheck.Survey> survey =
        new Job<>("segment", () -> SegmentSurvey.ask(host, questions(host, asked)));
    Set<String> running = view == null ? peers(host) : Set.of();
    found.addAll(
        HostAddressCheck.judge(host, targets, probe.audit(config, targets), inputs.hostWarnings()));
    if (kubernetes && view != null) {
      found.addAll(HostAddressCheck.ofOwned(host, targets, view));
    }
    found.addAll(
        KernelArpCheck.judge(config, host, targets, Target.usualLinks(config, view, host)));
    List<ServiceIp> routers = routers();
    bgp(probe.unreachable(routers));
    announcers(survey.result(), targets, asked, running);

    found.addAll(ReversePathCheck.judge(probe.ingress(targets, routers, this::hasNamedRouter)));
    for (DoctorFeature feature : CommandFeatures.ALL) {
      found.addAll(feature.examineNetwork(config, host, targets, Examination::makesRouter));
    }
  }

  private static boolean makesRouter(ServiceSettings service) {
    return CommandFeatures.any(it -> it.makesRouter(service));
  }

  private boolean hasNamedRouter(ServiceIp ip) {
    return config.services().stream()
        .anyMatch(service -> CommandFeatures.any(it -> it.routesReplies(service, ip)));
  }

  private List<ServiceIp> routers() {
    Stream<String> addresses =
        view == null
            ? config.bgpSection().peersOf(config.node()).stream()
                .map(peer -> peer.neighbor().address().text())
            : view.routers().stream();
    return addresses
        .map(ServiceIp::parse)
        .filter(Objects::nonNull)
        .filter(ip -> !ip.address().isLinkLocalAddress())
        .toList();
  }

  private void bgp(List<ServiceIp> unreachable) {
    found.addAll(BgpSessionCheck.ofHost(inputs.hostWarnings(), unreachable));
    if (view == null) {
      found.add(
          Topic.BGP.skipped(
              config.bgp().enabled()
                  ? "Only a running speaker has sessions. FRR and the routes were checked."
                  : "The settings do not use BGP."));
    }
  }

  /** Returns the IPs to ask for. With a speaker, those whose owner it has told. */
  private List<Target> asked(List<Target> targets) {
    Set<ServiceIp> told = view == null ? null : view.owners().keySet();
    return targets.stream()
        .filter(target -> roomy && !target.links().isEmpty())
        .filter(target -> told == null || told.contains(target.ip()))
        .limit(IPS_MAX)
        .toList();
  }

  private List<Question> questions(HostFacts host, List<Target> asked) {
    List<Question> questions = new ArrayList<>();
    for (Target target : asked) {
      target.facingClients(host).forEach(link -> questions.add(new Question(link, target.ip())));
    }
    if (view == null) {
      for (String link : questions.stream().map(Question::link).distinct().toList()) {
        peersByAddress().keySet().stream()
            .filter(peer -> host.isOnLink(peer, link))
            .forEach(peer -> questions.add(new Question(link, peer)));
      }
    }
    return questions;
  }

  private Map<ServiceIp, String> peersByAddress() {
    Map<ServiceIp, String> peers = new TreeMap<>();
    config.peers().stream()
        .filter(peer -> !peer.name().equals(config.node()))
        .forEach(peer -> peers.put(new ServiceIp(peer.address().getAddress()), peer.name()));
    return peers;
  }

  private void announcers(
      AnnouncerCheck.Survey survey, List<Target> targets, List<Target> asked, Set<String> running) {
    if (survey.libraryMissing()) {
      found.add(CapabilityCheck.noLibrary());
    }
    if (asked.isEmpty()) {
      found.add(Topic.ANNOUNCERS.skipped(roomy ? "No service IP on layer 2 is known." : NO_MEMORY));
      return;
    }
    long total =
        kubernetes && view != null
            ? view.ips().total()
            : targets.stream().filter(target -> !target.links().isEmpty()).count();
    AnnouncerCheck.Members members =
        view == null
            ? AnnouncerCheck.Members.of(survey, peersByAddress(), running)
            : AnnouncerCheck.Members.of(view);
    Set<ServiceIp> ips = asked.stream().map(Target::ip).collect(Collectors.toSet());
    found.addAll(AnnouncerCheck.judge(survey, ips, total, members));
  }

  /** Checks the peers in place of a speaker, and returns those whose speakers may run. */
  private Set<String> peers(HostFacts host) {
    String obstacle = obstacleToPeers(host);
    if (obstacle == null) {
      try {
        List<PeerContact> contacts = PeerInquiry.ask(config, inputs.keys());
        found.addAll(ContactCheck.judge(config, contacts));
        return contacts.stream()
            .filter(contact -> !contact.signs().isEmpty())
            .map(contact -> contact.peer().name())
            .collect(Collectors.toSet());
      } catch (IOException e) {
        obstacle = "Cannot use UDP port " + config.port() + ": " + e.getMessage() + ".";
        found.add(
            Topic.PEER_PATH.failure(
                obstacle,
                "Find the program with 'ss -ulpn'. If it is a speaker, give its --address;"
                    + " otherwise stop it, or change port."));
      }
    }
    ContactCheck.skipped(obstacle).stream()
        .filter(skip -> found.stream().noneMatch(finding -> finding.check() == skip.check()))
        .toList()
        .forEach(found::add);
    return Set.copyOf(peersByAddress().values());
  }

  private @Nullable String obstacleToPeers(HostFacts host) {
    InetAddress bind = config.bind();
    if (inputs.speakerRuns()) {
      return "The speaker does not report its peers.";
    } else if (kubernetes) {
      return "On Kubernetes only a running speaker knows the peers.";
    } else if (inputs.keys().isEmpty()) {
      return "There is no key to ask the peers with.";
    } else if (host.linksWith(bind).isEmpty() && !bind.isLoopbackAddress()) {
      return "This host does not have the bind address.";
    }
    return roomy ? null : NO_MEMORY;
  }
}
