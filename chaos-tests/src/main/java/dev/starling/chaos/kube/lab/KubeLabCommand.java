package dev.starling.chaos.kube.lab;

import dev.starling.chaos.LabOptions;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.Prober;
import dev.starling.chaos.page.PageForwarder;
import dev.starling.chaos.show.Screen;
import dev.starling.chaos.show.TextFile;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/lab --kubernetes}: a whole cluster, a node without power, a new key, a rollout. */
@Command(name = "bin/lab --kubernetes")
public final class KubeLabCommand implements Callable<Integer> {
  @Option(names = "--kubernetes", required = true)
  private boolean kubernetes;

  @Option(names = "--own-pools")
  private boolean ownPools;

  @Option(names = "--dead-node")
  private boolean deadNode;

  @Option(names = "--metallb")
  private boolean metalLb;

  @Option(names = "--layout", split = ",", paramLabel = "WORD")
  private List<String> layoutWords = new ArrayList<>();

  @Option(names = "--runs", defaultValue = "1", paramLabel = "N")
  private int runs;

  @Option(names = "--json", paramLabel = "FILE")
  private @Nullable Path json;

  @Option(names = "--keep")
  private boolean keep;

  private final Path home = Path.of(System.getProperty("starling.home", "")).toAbsolutePath();
  private final KubeFigures figures = new KubeFigures();
  private Set<Layout> layout = Set.of();
  private volatile boolean interrupted;

  /** Runs the command; the exit code is the process's. */
  public static void main(String[] arguments) {
    System.exit(LabOptions.of(new KubeLabCommand()).execute(arguments));
  }

  @Override
  public Integer call() {
    if (!kubernetes || runs < 1) {
      System.err.println("--runs is at least 1; see bin/lab --help");
      return 2;
    }
    if (deadNode && json != null) {
      System.err.println("--dead-node takes no --json");
      return 2;
    }
    if ((metalLb || !layoutWords.isEmpty()) && !deadNode) {
      System.err.println((metalLb ? "--metallb" : "--layout") + " needs --dead-node");
      return 2;
    }
    try {
      layout = Layout.of(layoutWords);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      return 2;
    }
    PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    boolean colours = System.getenv("NO_COLOR") == null;
    try (Screen screen = new Screen(out, Posix.standardOutputIsTerminal(), colours)) {
      run(screen, new KubeStory(screen));
      return 0;
    } catch (LabException e) {
      if (!interrupted) {
        System.err.println("bin/lab: " + e.getMessage());
      }
      return 1;
    }
  }

  private void run(Screen screen, KubeStory story) {
    KubeLabSetup setup = KubeLabSetup.find(home);
    screen.say(
        String.format(
            Locale.ROOT,
            "Starting a Kubernetes on this machine: %d nodes with containerd, kubelet and"
                + " kube-proxy.",
            Layout.nodes(layout)));
    long begin = System.nanoTime();
    KubeLabSetup chosen = ownPools ? setup.withoutMetalLb() : setup;
    try (KubeLab lab = deadNode ? DeadNodeLab.start(chosen, layout) : KubeLab.start(chosen)) {
      Thread hook = new Thread(() -> interrupt(screen, lab), "interrupt");
      Runtime.getRuntime().addShutdownHook(hook);
      try {
        if (deadNode) {
          new DeadNodeLab(lab, layout).measure(metalLb, runs, screen::say);
          return;
        }
        double cluster = Millis.between(begin, System.nanoTime());
        install(screen, story, lab, cluster);
        for (int run = 1; run <= runs; run++) {
          experiment(screen, story, lab, run);
        }
        if (runs > 1) {
          screen.say(story.medians(figures.medians()));
        }
      } finally {
        remove(hook);
        if (!interrupted) {
          finish(screen, lab);
        }
      }
    }
  }

  private void install(Screen screen, KubeStory story, KubeLab lab, double cluster) {
    long begin = System.nanoTime();
    lab.install();
    KubeFigures.Start start =
        new KubeFigures.Start(cluster, Millis.between(begin, System.nanoTime()));
    figures.add(start);
    screen.say(story.start(start, ownPools));
    lab.deployEcho();
    List<KubeFigures.Assigned> assigned = lab.assign();
    figures.add(assigned);
    screen.say(story.assigned(assigned));
    screen.say(
        "The client asks each of them every %s ms; a capture on its cable shares nothing with the"
                .formatted(Prober.INTERVAL_MILLIS)
            + " speakers.");
  }

  private void experiment(Screen screen, KubeStory story, KubeLab lab, int run) {
    String count = runs == 1 ? "" : String.format(Locale.ROOT, " (%d of %d)", run, runs);
    screen.say(story.title("power", "pulled from " + lab.plan().firstOwner(), count));
    KubeFigures.Outage outage = new PowerCut(lab).run();
    figures.add(outage);
    screen.say(story.outage(outage, lab.balancedIp()));
    screen.say(story.title("key", "replaced in the Secret", count));
    KubeFigures.Rotation rotation = new KeyChange(lab).run();
    figures.add(rotation);
    screen.say(story.rotation(rotation));
    screen.say(story.title("rollout", "kubectl rollout restart of all speakers", count));
    KubeFigures.Rollout rollout = new Rollout(lab).run();
    figures.add(rollout);
    screen.say(story.rollout(rollout));
  }

  private void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is ending already, and the hook is at work.
      interrupted = true;
    }
  }

  private void interrupt(Screen screen, KubeLab lab) {
    interrupted = true;
    screen.say("Stopping; removing the cluster.");
    screen.close();
    lab.close();
  }

  /** Also after a failure: what was measured until then is worth as much. */
  private void finish(Screen screen, KubeLab lab) {
    if (json != null && !figures.isEmpty()) {
      TextFile.write(json, figures.toJson());
      screen.say("%nThe figures are in %s.".formatted(json));
    }
    if (keep) {
      screen.say(
          PageForwarder.offer(
              lab.plan().nodes().stream().map(lab.cluster().network()::node).toList()));
      screen.say(howToLookAround(lab));
    }
  }

  private static String howToLookAround(KubeLab lab) {
    return """

        The cluster stays up. To look around (as root):
          export KUBECONFIG=%1$s
          %2$s get pods -A -o wide
          ip netns exec %3$s bin/starling status
          ip netns exec %4$s tcpdump -ni eth0 'arp or icmp6 or host %5$s'
        To cut node n1 off, and to bring it back:
          ip -n %7$s link set n1 down
          ip -n %7$s link set n1 up
        To remove it (or bin/lab --down):
          %6$s"""
        .formatted(
            lab.cluster().plane().kubeconfig(),
            "ip netns exec %s %s"
                .formatted(
                    Objects.requireNonNull(lab.cluster().plane().setup().namespace()).name(),
                    lab.cluster().plane().setup().tools().path("kubectl")),
            lab.cluster().network().node("n1").name(),
            lab.cluster().network().client().name(),
            lab.plan().ipv4(),
            lab.keep(),
            lab.cluster().network().switchNamespace().name());
  }
}
