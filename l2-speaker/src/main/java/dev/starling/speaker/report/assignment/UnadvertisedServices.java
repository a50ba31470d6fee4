package dev.starling.speaker.report.assignment;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.ipam.AllocatorStatus;
import dev.starling.ipam.Role;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reports on the leader the Services whose IP no advertisement selects. For one thread. */
public final class UnadvertisedServices implements Supplier<List<Problem>> {
  private final Supplier<@Nullable AllocatorStatus> allocator;
  private final Supplier<List<String>> services;
  private final LongSupplier clock;
  private final LastingServices timer = new LastingServices();

  /** {@code allocator} returns null while the speaker does not assign. */
  public UnadvertisedServices(
      Supplier<@Nullable AllocatorStatus> allocator,
      Supplier<List<String>> services,
      LongSupplier clock) {
    this.allocator = allocator;
    this.services = services;
    this.clock = clock;
  }

  /** Returns one problem for all Services that have lacked an advertisement for ten seconds. */
  @Override
  public List<Problem> get() {
    List<String> lasting = timer.of(find(), clock.getAsLong());
    return lasting.isEmpty() ? List.of() : List.of(problem(lasting));
  }

  /** Whether no Service could become a problem. Thread-safe. */
  public boolean isQuiet() {
    return find().isEmpty();
  }

  private List<String> find() {
    AllocatorStatus status = allocator.get();
    return status != null && status.role() == Role.LEADER ? services.get() : List.of();
  }

  private static Problem problem(List<String> services) {
    return ProblemCode.SERVICE_UNADVERTISED.of(
        "No advertisement selects "
            + LastingServices.named(services)
            + ", so no node announces "
            + (services.size() == 1 ? "its IP." : "their IPs."),
        "Create an L2Advertisement (with BGP, a BGPAdvertisement) in the namespace of the"
            + " IPAddressPool, or correct the ipAddressPools and selectors of the existing one.");
  }
}
