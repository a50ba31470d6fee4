package dev.starling.kube.write.frrk8s.rules;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.Weight;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Reads the objects of {@link Observed}. */
public final class FrrK8sReaders {
  static final String HOSTNAME = "kubernetes.io/hostname";

  private static final String NETWORK = "network ";

  private FrrK8sReaders() {}

  public static @Nullable ApiObject<Observed.Node> node(JsonParser json) throws IOException {
    Metadata metadata = Metadata.withLabel(HOSTNAME::equals);
    metadata.read(json);
    String hostname = metadata.labels().getOrDefault(HOSTNAME, "");
    return metadata.with(new Observed.Node(metadata.uid(), hostname), 0);
  }

  public static @Nullable ApiObject<Observed.Stored> configuration(JsonParser json)
      throws IOException {
    Metadata metadata = Metadata.withLabel(_ -> false);
    Set<String> prefixes = new HashSet<>();
    metadata.read(
        json,
        JsonStream.in(
            "spec",
            JsonStream.in(
                "bgp",
                (name, value) -> {
                  if (name.equals("routers")) {
                    JsonStream.list(value, FrrK8sReaders::prefixes).forEach(prefixes::addAll);
                  }
                })));
    return metadata.with(
        new Observed.Stored(metadata.uid(), metadata.generation(), Set.copyOf(prefixes)), 0);
  }

  private static List<String> prefixes(JsonParser router) throws IOException {
    List<String> prefixes = new ArrayList<>();
    JsonStream.object(
        router,
        (name, value) ->
            prefixes.addAll(name.equals("prefixes") ? JsonStream.texts(value) : List.of()));
    return prefixes;
  }

  public static @Nullable ApiObject<Observed.NodeState> nodeState(JsonParser json)
      throws IOException {
    Metadata metadata = Metadata.withLabel(_ -> false);
    UnaryOperator<String> status = status(json, metadata);
    String conversion = status.apply("lastConversionResult");
    String reload = status.apply("lastReloadResult");
    String failure = "";
    if (isFailure(conversion)) {
      failure = "merge the FRRConfigurations of this node (" + lastLine(conversion) + ")";
    } else if (isFailure(reload)) {
      failure = "reload FRR (" + lastLine(reload) + ")";
    }
    Set<String> networks =
        status
            .apply("runningConfig")
            .lines()
            .map(String::strip)
            .filter(line -> line.startsWith(NETWORK))
            .map(line -> line.substring(NETWORK.length()))
            .collect(Collectors.toUnmodifiableSet());
    return metadata.with(new Observed.NodeState(failure, networks), 0);
  }

  private static boolean isFailure(String result) {
    return !result.isEmpty() && !result.equals("success");
  }

  private static String lastLine(String text) {
    return ApiStatus.oneLine(text.strip().lines().reduce("no reason given", (_, last) -> last));
  }

  public static @Nullable ApiObject<Observed.Session> session(JsonParser json) throws IOException {
    Metadata metadata = Metadata.withLabel(_ -> false);
    Function<String, String> status = status(json, metadata).andThen(ApiStatus::oneLine);
    var session =
        new Observed.Session(
            status.apply("peer"), status.apply("bgpStatus"), status.apply("bfdStatus"));
    return metadata.with(status.apply("vrf").isEmpty() ? session : null, Weight.OBJECT);
  }

  /** Returns the texts of the status by name; a missing one is empty. */
  private static UnaryOperator<String> status(JsonParser json, Metadata metadata)
      throws IOException {
    Map<String, String> texts = new HashMap<>();
    metadata.read(
        json,
        JsonStream.in("status", (name, value) -> texts.put(name, JsonStream.textOrEmpty(value))));
    return name -> texts.getOrDefault(name, "");
  }
}
