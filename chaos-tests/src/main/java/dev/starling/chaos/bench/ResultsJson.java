package dev.starling.chaos.bench;

import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.observe.Prober;
import dev.starling.chaos.show.TextFile;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON form of results. Times are in milliseconds; null stands for what did not happen, which
 * counts as longer than every time. Percentiles are by nearest rank.
 */
final class ResultsJson {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private ResultsJson() {}

  /** The text, with a newline at its end. */
  static String of(Results results) {
    return TextFile.json(tree(results));
  }

  static ObjectNode tree(Results results) {
    ObjectNode root = MAPPER.createObjectNode();
    root.put("machine", results.machine())
        .put("nodes", results.nodes())
        .put("probeIntervalMillis", Prober.INTERVAL_MILLIS)
        .put("percentiles", "nearest rank");
    ObjectNode versions = root.putObject("versions");
    results.versions().forEach(versions::put);
    ArrayNode cells = root.putArray("cells");
    for (String product : results.products()) {
      for (BenchFault fault : results.faults()) {
        Cell cell = results.cell(product, fault);
        if (cell.runs() > 0) {
          put(cells.addObject(), cell);
        }
      }
    }
    ArrayNode idle = root.putArray("idle");
    results.costs().forEach(cost -> put(idle.addObject(), cost));
    ArrayNode load = root.putArray("fullLoad");
    results.strains().forEach(strain -> put(load.addObject(), strain));
    ArrayNode stalls = root.putArray("stalls");
    results.stalls().forEach(stall -> put(stalls.addObject(), stall));
    ArrayNode rollouts = root.putArray("rollouts");
    results.rollouts().forEach(rollout -> put(rollouts.addObject(), rollout));
    ArrayNode starts = root.putArray("starts");
    results.startsByProduct().forEach(start -> put(starts.addObject(), start));
    ArrayNode failures = root.putArray("failures");
    results.failures().forEach(failures::add);
    return root;
  }

  static void put(ObjectNode root, List<ConnectionTrial.Count> counts) {
    ArrayNode all = root.putArray("connections");
    counts.forEach(
        each ->
            all.addObject()
                .put("product", each.product())
                .put("trial", each.trial())
                .put("count", each.count())
                .put("connections", each.connections()));
  }

  static void putDisturbances(ObjectNode root, List<NeedlessMoves> counts) {
    ArrayNode all = root.putArray("disturbances");
    counts.forEach(
        each ->
            all.addObject()
                .put("product", each.product())
                .put("trial", NeedlessMoves.word(each.disturbance()))
                .put("moved", each.moved())
                .put("runs", each.runs()));
  }

  private static void put(ObjectNode object, Cell cell) {
    object
        .put("product", cell.product())
        .put("fault", cell.fault().word())
        .put("runs", cell.runs());
    putTimes(object.putObject("waitMillis"), cell.waitMillis());
    putTimes(object.putObject("firstFrameMillis"), cell.firstFrameMillis());
    putTimes(object.putObject("firstReplyMillis"), cell.firstReplyMillis());
    putCounts(object.putObject("lostProbes"), cell.lostProbes());
    putCounts(object.putObject("severalAnswerMillis"), cell.severalAnswerMillis());
    if (cell.fault() == BenchFault.RETURN) {
      putTimes(object.putObject("oneOwnerMillis"), cell.oneOwnerMillis());
    } else if (!cell.fault().staysUnmended()) {
      ObjectNode after = object.putObject("afterRepair");
      putCounts(after.putObject("lostProbes"), cell.lostProbesAfter());
      putCounts(after.putObject("severalAnswerMillis"), cell.severalAnswerMillisAfter());
    }
    ArrayNode samples = object.putArray("firstFrameSamples");
    cell.samples().forEach(sample -> samples.add(sample.firstFrameMillis()));
    ArrayNode waits = object.putArray("waitSamples");
    cell.samples().forEach(sample -> waits.add(sample.waitMillis()));
  }

  private static void putTimes(ObjectNode object, Distribution times) {
    object
        .put("p50", times.percentile(50))
        .put("p90", times.percentile(90))
        .put("p99", times.percentile(99))
        .put("max", times.max());
  }

  private static void putCounts(ObjectNode object, Distribution counts) {
    object.put("p50", whole(counts.percentile(50))).put("max", whole(counts.max()));
  }

  private static void put(ObjectNode object, Cost cost) {
    object.put("product", cost.product()).put("seconds", cost.seconds());
    put(object, cost, "cpuPercent", Cost.PerNode::cpuPercent);
    put(object, cost, "residentMib", Cost.PerNode::residentMib);
    put(object, cost, "sentPerSecond", Cost.PerNode::sentPerSecond);
    put(object, cost, "receivedPerSecond", Cost.PerNode::receivedPerSecond);
  }

  private static void put(
      ObjectNode object, Cost cost, String name, ToDoubleFunction<Cost.PerNode> figure) {
    object.putObject(name).put("mean", cost.mean(figure)).put("max", cost.max(figure));
  }

  private static void put(ObjectNode object, Strain strain) {
    object
        .put("product", strain.product())
        .put("minutes", strain.minutes())
        .put("busyLoops", strain.busyLoops())
        .put("falseFailovers", strain.falseFailovers())
        .put("probes", strain.probes())
        .put("lostProbes", strain.lostProbes());
  }

  private static void put(ObjectNode object, Resets resets) {
    object
        .put("product", resets.product())
        .put("connections", resets.connections())
        .put("reset", resets.reset());
  }

  private static void put(ObjectNode object, ColdStart start) {
    object.put("product", start.product()).put("runs", start.millis().size());
    putTimes(object.putObject("firstFrameMillis"), start.times());
    start.millis().forEach(object.putArray("firstFrameSamples")::add);
    putTimes(object.putObject("cpuMillis"), start.cpuTimes());
    start.cpuMillis().forEach(object.putArray("cpuSamples")::add);
  }

  private static @Nullable Long whole(@Nullable Double value) {
    return value == null ? null : Math.round(value);
  }
}
