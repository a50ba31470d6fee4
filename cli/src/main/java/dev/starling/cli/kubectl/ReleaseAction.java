package dev.starling.cli.kubectl;

import dev.starling.cli.Console;
import dev.starling.cli.Failure;
import dev.starling.cli.status.Table;
import dev.starling.election.ServiceIp;
import dev.starling.kube.accept.AcceptedLease;
import dev.starling.kube.accept.rules.Accepted;
import dev.starling.kube.accept.rules.AcceptedCodec;
import dev.starling.kube.client.json.JsonBody;
import dev.starling.kube.client.json.JsonTree;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code kubectl starling release}, which takes the kept IPs of a former pool from their Services.
 * It finds them in the speakers' Lease, since the owner of a Service can edit its annotations.
 */
record ReleaseAction() implements ClusterCommand.Action {
  private static final String DRY_RUN = "--dry-run";
  private static final int NOTHING_KEPT = 3;

  @Override
  public String name() {
    return "release";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Release the IPs that Services keep from a deleted or shrunk pool.")
        .description(
            "Clears the status of each such Service. It then gets an IP from another pool, or stays"
                + " pending. An IP that a pool has is left alone.")
        .footer(
            "",
            "Exit codes: 0 done, 1 could not read the cluster or change a Service,",
            "2 bad arguments, 3 no Service keeps an IP that the pool has lost.");
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("POOL")
            .type(String.class)
            .arity("1")
            .required(true)
            .description("The name of the pool that had the IPs.")
            .build());
    spec.addOption(
        OptionSpec.builder(DRY_RUN).description("List the IPs, and change nothing.").build());
  }

  @Override
  public int run(SpeakerSearch search, ParseResult arguments, Console console) {
    String pool = arguments.matchedPositionalValue(0, "");
    var reader = new KubectlReader(search.kubectl());
    // Only running speakers keep the Lease up to date.
    Accepted accepted = accepted(reader, search.candidates().getFirst().namespace());
    Map<String, Accepted.Kept> lost = accepted.withoutPool();
    List<JsonTree> services =
        reader.list("services", "").stream()
            .filter(it -> keeps(it, lost.get(it.text("metadata", "uid")), pool))
            .toList();
    if (services.isEmpty()) {
      console.out().println(Table.shown(nothingKept(pool, accepted, lost)));
      return NOTHING_KEPT;
    }
    boolean dryRun = arguments.hasMatchedOption(DRY_RUN);
    int failures = 0;
    for (JsonTree service : services) {
      String what = Table.shown(String.join(", ", ipsOf(service)) + " of " + service.key());
      try {
        if (!dryRun) {
          clearStatus(search.kubectl(), service);
        }
        console.out().println((dryRun ? "Would release " : "Released ") + what + ".");
      } catch (Failure e) {
        failures++;
        ClusterOptions.warning(arguments, console)
            .accept("cannot release " + what + ": " + e.getMessage());
      }
    }
    if (failures > 0) {
      throw new Failure(
          failures + " of " + services.size() + " Services keep their IPs; repeat the command");
    }
    return 0;
  }

  private static Accepted accepted(KubectlReader reader, String namespace) {
    String text = reader.lease(namespace, AcceptedLease.NAME).annotation(AcceptedLease.ANNOTATION);
    try {
      return AcceptedCodec.read(text);
    } catch (IOException e) {
      throw new Failure(
          "cannot read the Lease %s/%s: %s"
              .formatted(
                  namespace,
                  AcceptedLease.NAME,
                  text.isEmpty() ? "the speakers have not written it" : e.getMessage()));
    }
  }

  /** The Lease may be seconds behind, and a Service may have got another IP since. */
  private static boolean keeps(JsonTree service, Accepted.@Nullable Kept kept, String pool) {
    List<String> ips = ipsOf(service);
    return kept != null
        && kept.pool().name().equals(pool)
        && !ips.isEmpty()
        && ips.stream().map(ServiceIp::parse).allMatch(ip -> ip != null && kept.ips().contains(ip));
  }

  private static List<String> ipsOf(JsonTree service) {
    return service.objects("status", "loadBalancer", "ingress").stream()
        .map(it -> it.text("ip"))
        .toList();
  }

  private static String nothingKept(
      String pool, Accepted accepted, Map<String, Accepted.Kept> lost) {
    String none = "No Service keeps an IP that the pool " + pool + " has lost.";
    boolean unadvertised =
        accepted.kept().entrySet().stream()
            .anyMatch(
                it -> !lost.containsKey(it.getKey()) && it.getValue().pool().name().equals(pool));
    if (unadvertised) {
      return none + " Some keep a lost advertisement; their Warning IPKept says how to end that.";
    }
    String others =
        lost.values().stream()
            .map(it -> it.pool().name())
            .filter(name -> !name.equals(pool))
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    return others.isEmpty() ? none : none + " These pools have kept IPs: " + others + ".";
  }

  /** With the version, the patch fails if the Service has got another IP since it was listed. */
  private static void clearStatus(Kubectl kubectl, JsonTree service) {
    var version = JsonBody.of("resourceVersion", service.text("metadata", "resourceVersion"));
    var patch = JsonBody.of("metadata", version).with("status", JsonBody.of("loadBalancer", null));
    kubectl.run(
        List.of(
            "patch",
            "service/" + service.name(),
            "--namespace=" + service.namespace(),
            "--subresource=status",
            "--type=merge",
            "--patch=" + patch.text()),
        "patch services/status in the namespace " + Table.shown(service.namespace()));
  }
}
