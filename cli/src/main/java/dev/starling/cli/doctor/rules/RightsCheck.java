package dev.starling.cli.doctor.rules;

import dev.starling.cli.doctor.DoctorFeature;
import dev.starling.cli.feature.CommandFeatures;
import dev.starling.membership.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reports the rights that the API server denies. */
public final class RightsCheck {
  private static final String REMEDY =
      "Apply the manifests or the chart again with that feature, or grant the right.";

  private RightsCheck() {}

  /**
   * Judges the reviews.
   *
   * @param user who the API server takes this process for; empty if it does not say
   * @param denied the denied verbs of each right that was reviewed
   */
  public static List<Finding> judge(
      String user, String daemonSet, Map<Right, List<String>> denied) {
    String who = user.isEmpty() ? "This account" : user;
    List<Finding> found = new ArrayList<>();
    denied.forEach(
        (right, verbs) -> {
          if (!verbs.isEmpty()) {
            DoctorFeature.Grant grant = grantOf(user, daemonSet, right, verbs);
            Finding finding = denial(who, right, verbs, grant.remedy());
            found.add(user.isEmpty() ? finding : finding.fixedBy(grant.command()));
          }
        });
    return Topic.API_RIGHTS.orPass(found, who + " has every right that the settings need.");
  }

  private static Finding denial(String who, Right right, List<String> verbs, String remedy) {
    String message =
        "%s may not %s %s in %s (for %s)."
            .formatted(
                who,
                String.join(", ", verbs),
                (right.spelled() + " " + right.name()).strip(),
                right.namespace().isEmpty() ? "all namespaces" : right.namespace(),
                right.purpose());
    return right.essential()
        ? Topic.API_RIGHTS.failure(message, remedy)
        : Topic.API_RIGHTS.warning(message, remedy);
  }

  private static DoctorFeature.Grant grantOf(
      String user, String daemonSet, Right right, List<String> verbs) {
    for (DoctorFeature feature : CommandFeatures.ALL) {
      DoctorFeature.Grant grant = feature.grantOf(right, user, daemonSet);
      if (grant != null) {
        return grant;
      }
    }
    return new DoctorFeature.Grant(REMEDY, createRole(user, right, verbs));
  }

  private static String createRole(String user, Right right, List<String> verbs) {
    boolean everywhere = right.namespace().isEmpty();
    String kubectl = everywhere ? "kubectl" : "kubectl -n " + ShellWords.word(right.namespace());
    String kind = everywhere ? "clusterrole" : "role";
    String name = "starling-" + String.join("-", verbs) + "-" + right.resource().replace('/', '-');
    String only = right.name().isEmpty() ? "" : " --resource-name=" + ShellWords.word(right.name());
    String role = "--verb=" + String.join(",", verbs) + " --resource=" + right.spelled() + only;
    String binding = "--" + kind + "=" + name + " --user=" + ShellWords.word(user);
    return String.join(" ", kubectl, "create", kind, name, role)
        + " && "
        + String.join(" ", kubectl, "create", kind + "binding", name, binding);
  }
}
