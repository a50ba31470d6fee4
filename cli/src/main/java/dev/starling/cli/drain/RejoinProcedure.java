package dev.starling.cli.drain;

import dev.starling.cli.Console;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.client.SpeakerOption;
import dev.starling.cli.drain.Poller.Progress;
import dev.starling.cli.drain.Poller.State;
import dev.starling.cli.status.Table;
import dev.starling.cli.status.UnknownNames;
import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.ServicePrimary;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import picocli.CommandLine.ExitCode;

/** Checks that this host can be a standby, has the caller declare it one, and waits until it is. */
record RejoinProcedure(SpeakerClient client, String service, Poller poller) {
  /** The speaker forgets the request by then. */
  static final Duration TIMEOUT = Duration.ofSeconds(6);

  /**
   * Returns the exit code: 0 if the host is fit, and otherwise 3.
   *
   * @param request posts the operator's word to the speaker; it runs at most once
   */
  int run(Runnable request, Console console) {
    ClusterStatus cluster = read();
    Optional<String> refusal = refusal(cluster);
    if (refusal.isPresent()) {
      console.out().println(Table.shown("Refused: " + refusal.get()));
      return SpeakerOption.BAD_FINDING;
    }
    request.run();
    Progress end = poller.await(() -> judge(read()));
    boolean fit = end.state() == State.DONE;
    String result = fit ? "%s is a fit standby of %s." : "%s is no fit standby of %s.";
    console.out().println(Table.shown(result.formatted(cluster.node(), service)));
    end.causes().forEach(cause -> console.out().println(Table.shown(cause)));
    return fit ? ExitCode.OK : SpeakerOption.BAD_FINDING;
  }

  private Optional<String> refusal(ClusterStatus cluster) {
    if (ownPart(cluster).isEmpty()) {
      NavigableSet<String> names = new TreeSet<>();
      cluster.primaries().forEach(it -> names.add(it.service()));
      return Optional.of(
          names.contains(service)
              ? "%s has no role in %s. Run the command on the standby."
                  .formatted(cluster.node(), service)
              : "%s knows no service '%s' with a primary%s."
                  .formatted(cluster.node(), service, UnknownNames.names(service, names)));
    }
    String primary = cluster.primaryOf(service).map(ServicePrimary::primary).orElse("");
    if (primary.isEmpty()) {
      return Optional.of(
          service + " has no primary that this host could copy from. See 'starling status'.");
    }
    return primary.equals(cluster.node())
        ? Optional.of(
            primary + " is the primary of " + service + ". Run the command on the standby.")
        : Optional.empty();
  }

  private Progress judge(ClusterStatus cluster) {
    String unfit = ownPart(cluster).map(PrimaryStatus::unfit).orElse("it reports no role");
    if (unfit.isEmpty()) {
      return Progress.DONE;
    }
    List<String> failing =
        cluster.node(cluster.node()).stream()
            .flatMap(node -> node.reported().checks().failed().stream())
            .filter(check -> check.service().equals(service))
            .map(check -> "Its check %s fails. Repair that first.".formatted(check.name()))
            .toList();
    return new Progress(
        State.PENDING,
        failing.isEmpty()
            ? List.of(
                "The cause is that " + unfit + ".",
                "Its onRelease must have succeeded, and all its checks must pass. If the service has a check with 'when: standby', that check alone decides.")
            : failing);
  }

  private Optional<PrimaryStatus> ownPart(ClusterStatus cluster) {
    return cluster.node(cluster.node()).flatMap(it -> it.reported().partIn(service));
  }

  private ClusterStatus read() {
    return client.get("/api/cluster", ClusterStatus.class);
  }
}
