package dev.starling.speaker.feature.balance;

import dev.starling.arpndp.link.HostRouting;
import dev.starling.core.Event;
import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.core.connections.balance.buckets.BucketRequest;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.step.problems.Problem;
import dev.starling.speaker.connections.kernel.ClientLink;
import dev.starling.speaker.connections.kernel.ForwardingExtension;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/**
 * The kernel's side of {@code balance}. It runs the {@link Divider}, and tells the core whether
 * this host can answer the clients behind a router.
 */
final class BucketForwarding implements ForwardingExtension {
  private final Context worker;
  private final Divider divider;
  private BucketReport.ReturnRoutes reported =
      new BucketReport.ReturnRoutes(/* ipv4= */ false, /* ipv6= */ false);

  BucketForwarding(Context worker) {
    this.worker = worker;
    divider = new Divider(worker.cluster(), worker.hasPort(), worker.reports());
  }

  @Override
  public void start() {
    divider.upkeep.start(divider);
  }

  @Override
  public void begin() {
    divider.upkeep.wake();
  }

  @Override
  public void ask(KernelRequest.OfFeature request) {
    if (request instanceof BucketRequest.Divide divide) {
      divider.divide(divide);
    } else if (request instanceof BucketRequest.DeleteClosed delete) {
      worker.deleteClosed().accept(delete.ips());
    }
  }

  @Override
  public void verify() {
    divider.verify();
  }

  @Override
  public void review(Event.PlanChanged plan, Collection<ClientLink> cards, HostRouting routing)
      throws IOException {
    BucketReport.ReturnRoutes found = new ReturnRouteSurvey(routing).read(plan, cards);
    if (!found.equals(reported)) {
      reported = found;
      worker.reports().accept(found);
    }
  }

  @Override
  public List<Problem> problems() {
    return divider.problems();
  }

  @Override
  public void close(long limitNanos) throws InterruptedException {
    divider.upkeep.close(limitNanos);
  }
}
