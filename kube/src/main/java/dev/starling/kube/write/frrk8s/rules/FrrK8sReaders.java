package dev.starling.kube.write.frrk8s.rules;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.Weight;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads the objects of {@link Observed}, for {@code bgp.backend: frr-k8s}.
 *
 * <p>With that backend, a speaker cannot ask FRR itself. It writes an {@code FRRConfiguration}, and
 * learns only from these objects whether the write has arrived, which routes FRR has loaded, and
 * which sessions are up. Without them, a configuration that frr-k8s rejects would look announced.
 * {@code FrrK8sTest} shows what follows from each.
 */
public final class FrrK8sReaders {
  static final String HOSTNAME = "kubernetes.io/hostname";

  private static final String NETWORK = "network ";
  private static final MetadataReader NODES = MetadataReader.withLabel(HOSTNAME::equals);
  private static final Binder<Configuration> CONFIGURATIONS =
      MetadataReader.bare().binder(Configuration.class);
  private static final Binder<NodeState> NODE_STATES =
      MetadataReader.bare().binder(NodeState.class);
  private static final Binder<Session> SESSIONS = MetadataReader.bare().binder(Session.class);

  private record Configuration(Metadata metadata, Spec spec) {}

  private record Spec(Bgp bgp) {}

  private record Bgp(List<Router> routers) {}

  private record Router(List<String> prefixes) {}

  private record NodeState(Metadata metadata, NodeStatus status) {}

  private record NodeStatus(
      String lastConversionResult, String lastReloadResult, String runningConfig) {}

  private record Session(Metadata metadata, SessionStatus status) {}

  private record SessionStatus(String peer, String vrf, String bgpStatus, String bfdStatus) {}

  private FrrK8sReaders() {}

  /** Reads a Node. */
  public static @Nullable ApiObject<Observed.Node> node(JsonParser json) throws IOException {
    Metadata metadata = NODES.readObject(json);
    String hostname = metadata.labels().getOrDefault(HOSTNAME, "");
    return metadata.with(new Observed.Node(metadata.uid(), hostname));
  }

  /** Reads an {@code FRRConfiguration}. */
  public static @Nullable ApiObject<Observed.Stored> configuration(JsonParser json)
      throws IOException {
    Configuration configuration = CONFIGURATIONS.read(json);
    Metadata metadata = configuration.metadata;
    Set<String> prefixes =
        configuration.spec.bgp.routers.stream()
            .flatMap(router -> router.prefixes.stream())
            .collect(Collectors.toUnmodifiableSet());
    return metadata.with(new Observed.Stored(metadata.uid(), metadata.generation(), prefixes));
  }

  /** Reads an {@code FRRNodeState}. */
  public static @Nullable ApiObject<Observed.NodeState> nodeState(JsonParser json)
      throws IOException {
    NodeState state = NODE_STATES.read(json);
    String conversion = state.status.lastConversionResult;
    String reload = state.status.lastReloadResult;
    String failure = "";
    if (isFailure(conversion)) {
      failure = "merge the FRRConfigurations of this node (" + lastLine(conversion) + ")";
    } else if (isFailure(reload)) {
      failure = "reload FRR (" + lastLine(reload) + ")";
    }
    Set<String> networks =
        state
            .status
            .runningConfig
            .lines()
            .map(String::strip)
            .filter(line -> line.startsWith(NETWORK))
            .map(line -> line.substring(NETWORK.length()))
            .collect(Collectors.toUnmodifiableSet());
    return state.metadata.with(new Observed.NodeState(failure, networks));
  }

  private static boolean isFailure(String result) {
    return !result.isEmpty() && !result.equals("success");
  }

  private static String lastLine(String text) {
    return ApiStatus.oneLine(text.strip().lines().reduce("no reason given", (_, last) -> last));
  }

  /** Reads a {@code BGPSessionState}. One of another VRF than the default is not kept. */
  public static @Nullable ApiObject<Observed.Session> session(JsonParser json) throws IOException {
    Session session = SESSIONS.read(json);
    SessionStatus status = session.status;
    var kept =
        new Observed.Session(
            ApiStatus.oneLine(status.peer),
            ApiStatus.oneLine(status.bgpStatus),
            ApiStatus.oneLine(status.bfdStatus));
    return session.metadata.with(
        ApiStatus.oneLine(status.vrf).isEmpty() ? kept : null, Weight.OBJECT);
  }
}
