package dev.starling.speaker.compat;

import dev.starling.core.Event;
import dev.starling.core.step.FeatureValues;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.MembershipStatus;
import dev.starling.membership.ViewId;
import dev.starling.speaker.app.SpeakerFeatures;
import dev.starling.speaker.feature.balance.BalanceSamples;
import dev.starling.speaker.report.node.NodeSamples;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.speaker.serve.metrics.EdgeCounters;
import dev.starling.speaker.serve.metrics.SpeakerMetrics;
import dev.starling.status.json.Json;
import dev.starling.status.node.GroupStatus;
import dev.starling.status.node.KubernetesStatus;
import java.io.IOException;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetricsSurfaceTest {
  /** The label value {@code x} stands for those that the sources choose. */
  @Test
  void metricsKeepTheirNamesTypesLabelsAndBuckets() {
    Map<String, Long> one = Map.of("x", 1L);
    var frames = List.of(new EdgeCounters.Count("eth0", "x", 1));
    GroupStatus empty = Json.empty(GroupStatus.class);
    var key = new MembershipStatus.Key("x", true, true, 1, List.of());
    var group =
        new GroupStatus(
            List.of(),
            "",
            empty.counts(),
            one,
            List.of(key),
            List.of(),
            "",
            null,
            "",
            List.of(),
            false);
    var kubernetes =
        new KubernetesStatus(
            true,
            List.of(new KubernetesStatus.Kind("x", "watching", "", 1, 1, 1, 1, 1, "", false)),
            List.of(new KubernetesStatus.NotAnnounced("", "x", "")),
            1,
            "",
            one,
            1,
            true,
            new KubernetesStatus.Writes(Map.of("x/x", 1L), Map.of(), 0, false, "", ""));
    var metrics =
        new SpeakerMetrics(
            new StatusAssembler(Examples.status()).membership(group).kubernetes(kubernetes)::build,
            () -> new EdgeCounters(frames, frames, 1, one, 1, 1, 0, Map.of(), FeatureValues.NONE),
            SpeakerFeatures.metrics());
    Examples.notes().forEach(metrics::note);
    String scraped =
        metrics.scrape()
            + NodeSamples.hostMetrics()
            + NodeSamples.podMetrics()
            + BalanceSamples.metrics(BalanceSamples.node());
    Baseline.assertKept("metrics.txt", Lines.series(scraped));
  }

  /**
   * These labels appear only when the event queue overflows. The test finds the function that names
   * an event by its signature, wherever it is.
   */
  @Test
  void lostEventsKeepTheirKinds() throws IOException, ReflectiveOperationException {
    MemberId member = new MemberId(1, 2);
    Map<String, Event> droppable =
        Map.of(
            "a foreign claim", new Event.ForeignClaim(ServiceIp.of("192.0.2.80"), "eth0", "", true),
            "a witness's answer", new Event.WitnessHeard("eth0"),
            "an outsider's greeting",
                new Event.OutsiderHeard(new Membership.Outsider(member, new ViewId(member, 1), 1)));
    List<String> lines = new ArrayList<>();
    for (Method namer : eventNamers()) {
      for (Map.Entry<String, Event> event : droppable.entrySet()) {
        lines.add(event.getKey() + " is counted as " + namer.invoke(null, event.getValue()));
      }
    }
    Baseline.assertKept("lost-kinds.txt", lines);
  }

  /** The table is generated from the registry, and also has the metrics without an example here. */
  @Test
  void theManualKeepsEveryMetricWithItsTypeAndLabels() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String row :
        Files.readAllLines(Baseline.repository().resolve("docs/reference/metrics.md"))) {
      if (row.startsWith("| `starling_")) {
        String[] cells = row.replace("`", "").split(" *\\| *", -1);
        String name = cells[1].replace(" (histogram)", "");
        String unmarked = name.endsWith("_total") ? "counter" : "gauge";
        lines.add(name + " is " + (name.equals(cells[1]) ? unmarked : "histogram"));
        if (!cells[2].isEmpty()) {
          for (String label : cells[2].split(", *", -1)) {
            lines.add(name + " has " + label);
          }
        }
      }
    }
    Baseline.assertKept("metrics-table.txt", lines);
  }

  /** Every static method from {@link Event} to {@link String}. */
  private static List<Method> eventNamers() throws IOException, ReflectiveOperationException {
    MethodTypeDesc signature =
        MethodTypeDesc.ofDescriptor("(" + Event.class.descriptorString() + ")Ljava/lang/String;");
    List<Method> namers = new ArrayList<>();
    for (ClassModel model : ProductClasses.all()) {
      for (MethodModel method : model.methods()) {
        if (method.flags().has(AccessFlag.STATIC) && method.methodTypeSymbol().equals(signature)) {
          Class<?> owner = Class.forName(model.thisClass().asInternalName().replace('/', '.'));
          Method namer = owner.getDeclaredMethod(method.methodName().stringValue(), Event.class);
          namer.setAccessible(true);
          namers.add(namer);
        }
      }
    }
    return namers;
  }
}
