package dev.starling.chaos.bench;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Priority;
import dev.starling.chaos.observe.Application;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A product on one node: everything that its shell file is told, and the calls to it.
 *
 * @param product whose file is called
 * @param home the project's folder
 * @param plan who has which address
 * @param ip the one of the plan's service IPs that takes part
 * @param node the node, or {@code beside}
 * @param namespace the node's namespace
 * @param shared a folder that all nodes of this product see; the node's own is in it
 * @param purpose what the bed is made for
 */
public record Site(
    Product product,
    Path home,
    Plan plan,
    String ip,
    String node,
    Namespace namespace,
    Path shared,
    Bed.Purpose purpose) {

  /** The name of the machine that a product may want beside its nodes. */
  static final String BESIDE = "beside";

  /** Its number on the network. */
  static final int BESIDE_NUMBER = 240;

  /** Makes the node's folder. */
  public Site {
    try {
      Files.createDirectories(shared.resolve(node));
    } catch (IOException e) {
      throw new LabException("cannot make the folder of " + node, e);
    }
  }

  /** What the product prints, of all its lives. */
  public Path log() {
    return folder().resolve("log");
  }

  /** Writes the configuration, and makes the node as it is after boot. */
  public void prepare() {
    Command.run(inside("prepare"));
  }

  /** Whether the product says that this node is a full member of a whole cluster. */
  public boolean ready() {
    return succeeds("ready");
  }

  /** Whether the product has finished the work that follows its start. */
  boolean warm() {
    return succeeds("warm");
  }

  private boolean succeeds(String word) {
    try {
      Command.run(inside(word));
      return true;
    } catch (LabException e) {
      return false;
    }
  }

  /** The process ids of everything that runs on this node. */
  public List<Long> processIds() {
    return Command.run(outside("pids"))
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .map(Long::parseLong)
        .toList();
  }

  /** Starts the product; the process is its main one, with a session of its own. */
  public Process start() {
    return start("start");
  }

  /** Tells the main process to end, in the way that the product documents for a restart. */
  void endForRestart(long main) {
    List<String> words = new ArrayList<>(inside("restart"));
    words.add(Long.toString(main));
    Command.run(words);
  }

  /** Starts what the product wants on a machine that is no node. */
  public Process startBeside() {
    return start(BESIDE);
  }

  private Process start(String action) {
    List<String> words = new ArrayList<>(Priority.newSession());
    words.addAll(inside(action));
    try {
      return new ProcessBuilder(words)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
          .start();
    } catch (IOException e) {
      throw new LabException("cannot start %s on %s".formatted(product.name(), node), e);
    }
  }

  /** What the shell file is told, by environment variable. */
  public SortedMap<String, String> environment() {
    SortedMap<String, String> all = new TreeMap<>();
    all.put("BENCH_HOME", home.toString());
    all.put("BENCH_NODE", node);
    all.put("BENCH_NAMESPACE", namespace.name());
    all.put("BENCH_ADDRESS", isBeside() ? beside() : Plan.ipv4Of(node));
    all.put("BENCH_BESIDE", beside());
    all.put("BENCH_RANK", String.valueOf(rank()));
    all.put("BENCH_PEERS", peers());
    all.put("BENCH_CARD", Network.CARD);
    all.put("BENCH_SERVICE_IPS", ip);
    all.put("BENCH_WITNESS", Plan.CLIENT_IPV4);
    all.put("BENCH_FOLDER", folder().toString());
    all.put("BENCH_SHARED", shared.toString());
    if (purpose == Bed.Purpose.CHECKS) {
      all.put("BENCH_APP_PORT", String.valueOf(Application.PORT));
    }
    if (purpose == Bed.Purpose.CONNECTIONS) {
      all.put("BENCH_CONNECTIONS", "keep");
    }
    return all;
  }

  private boolean isBeside() {
    return node.equals(BESIDE);
  }

  private static String beside() {
    return Plan.ipv4Of(BESIDE_NUMBER);
  }

  private int rank() {
    return Plan.order(plan.nodes(), ip).indexOf(node) + 1;
  }

  private String peers() {
    return plan.nodes().stream()
        .filter(peer -> !peer.equals(node))
        .map(peer -> peer + "=" + Plan.ipv4Of(peer))
        .collect(Collectors.joining(" "));
  }

  private Path folder() {
    return shared.resolve(node);
  }

  private List<String> inside(String action) {
    return namespace.command(outside(action));
  }

  /** By {@code env}, so that the words alone say everything. */
  private List<String> outside(String action) {
    List<String> words = new ArrayList<>(List.of("env"));
    environment().forEach((name, value) -> words.add(name + "=" + value));
    words.add("bash");
    words.add(product.script().toString());
    words.add(action);
    return words;
  }
}
