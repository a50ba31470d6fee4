package dev.starling.cli.doctor.survey;

import dev.starling.cli.doctor.DoctorFeature;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.doctor.rules.Right;
import dev.starling.cli.doctor.rules.RightsCheck;
import dev.starling.cli.doctor.rules.Topic;
import dev.starling.cli.feature.CommandFeatures;
import dev.starling.core.json.JsonField;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiReply;
import dev.starling.kube.client.ApiRequest;
import dev.starling.kube.client.ApiRequests;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeTimes;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Variables;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Asks the API server what this account may do. A review stores nothing. */
final class RightsSurvey {
  /** Includes the first TLS handshake of a new JVM, which takes seconds on a starved node. */
  private static final long LIMIT_MILLIS = 10_000;

  private static final String ACCESS = "authorization.k8s.io/v1";
  private static final String IDENTITY = "authentication.k8s.io/v1";

  private final ApiRequests requests;

  private record Review(@JsonField.OmitNull @Nullable Spec spec, String apiVersion, String kind) {}

  private record Spec(Attributes resourceAttributes) {}

  private record Attributes(
      String verb,
      String group,
      String resource,
      String subresource,
      String namespace,
      String name) {}

  private record Reviewed(Result status) {}

  private record Result(boolean allowed, User userInfo) {}

  private record User(String username) {}

  private RightsSurvey(ApiRequests requests) {
    this.requests = requests;
  }

  static List<Finding> findings(SpeakerSettings config, KubernetesSection kube) {
    String file = kube.kubeconfig();
    KubeAccess access =
        file == null
            ? KubeAccess.inCluster(System.getenv())
            : new KubeAccess.Kubeconfig(Path.of(file));
    if (access == null) {
      return List.of(
          Topic.API_RIGHTS.skipped("This is not a Pod, and kubernetes.kubeconfig is not set."));
    }
    KubeTimes usual = KubeTimes.DEFAULTS;
    KubeTimes times =
        new KubeTimes(
            LIMIT_MILLIS,
            LIMIT_MILLIS,
            usual.list(),
            usual.silence(),
            usual.watchLength(),
            usual.retryFirst(),
            usual.retryMax(),
            usual.retryAfterMax(),
            usual.absent(),
            usual.doubt(),
            usual.gather());
    try (ApiConnection api = new ApiConnection(access, times)) {
      RightsSurvey probe = new RightsSurvey(new ApiRequests(api, times));
      Map<Right, List<String>> denied = new LinkedHashMap<>();
      String daemonSet = new Variables(System.getenv()).daemonSet();
      for (Right right : Right.neededBy(config, kube, daemonSet)) {
        denied.put(right, probe.deniedVerbs(right));
      }
      List<Finding> noticed = new ArrayList<>();
      for (DoctorFeature feature : CommandFeatures.ALL) {
        DoctorFeature.ApiNeeds needs = feature.apiNeeds(config, api);
        for (Right right : needs.rights()) {
          denied.put(right, probe.deniedVerbs(right));
        }
        noticed.addAll(needs.findings());
      }
      List<Finding> found = new ArrayList<>(RightsCheck.judge(probe.user(), daemonSet, denied));
      found.addAll(noticed);
      return found;
    } catch (IOException e) {
      return List.of(
          Topic.API_RIGHTS.failure(
              "Cannot ask the API server: " + e.getMessage() + ".",
              "Check the route to the API server, and the token or kubeconfig."));
    }
  }

  private List<String> deniedVerbs(Right right) throws IOException {
    List<String> denied = new ArrayList<>();
    for (String verb : right.verbs()) {
      var attributes =
          new Attributes(
              verb,
              right.group(),
              right.kind(),
              right.subresource(),
              right.namespace(),
              right.name());
      if (!post(ACCESS, "SelfSubjectAccessReview", new Spec(attributes)).allowed()) {
        denied.add(verb);
      }
    }
    return denied;
  }

  /** Kubernetes tells the name from version 1.28 on. */
  private String user() {
    try {
      return post(IDENTITY, "SelfSubjectReview", null).userInfo().username();
    } catch (IOException _) {
      return "";
    }
  }

  private Result post(String version, String kind, @Nullable Spec spec) throws IOException {
    String path = "/apis/" + version + "/" + kind.toLowerCase(Locale.ROOT) + "s";
    String text = Json.text(new Review(spec, version, kind));
    ApiReply reply = requests.send(new ApiRequest("POST", path, "application/json", text));
    if (reply.code() / 100 != 2) {
      throw new IOException("it answers " + reply.code() + " to a " + kind);
    }
    return Json.read(reply.body().getBytes(StandardCharsets.UTF_8), Reviewed.class).status();
  }
}
