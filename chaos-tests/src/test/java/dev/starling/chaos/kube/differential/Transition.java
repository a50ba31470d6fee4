package dev.starling.chaos.kube.differential;

import dev.starling.chaos.kube.differential.PoolDraft.Scope;
import dev.starling.chaos.kube.differential.ServiceDraft.Kind;
import dev.starling.chaos.kube.differential.ServiceDraft.Request;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What one step and one allocator did to one Service. */
record Transition(ServiceDraft service, World before, World after, Observed old, Observed now) {
  List<String> had() {
    return old.ipsOf(service);
  }

  List<String> has() {
    return now.ipsOf(service);
  }

  Request request() {
    return service.request();
  }

  /** Returns the Service as it was before the step; a new Service as it is. */
  ServiceDraft was() {
    return before.services().getOrDefault(service.name(), service);
  }

  boolean isWritten() {
    return !service.equals(before.services().get(service.name()));
  }

  boolean hasPolicy(String policy) {
    return service.stack().policy().equals(policy);
  }

  boolean gained() {
    return !has().isEmpty() && !has().equals(had());
  }

  boolean lost() {
    return !has().containsAll(had());
  }

  /** Whether the step wrote a Service that then has no IP. */
  boolean refused() {
    return isWritten() && service.kind() == Kind.MANAGED && has().isEmpty();
  }

  boolean gainedRequestedIps() {
    return gained() && request().namesIps();
  }

  boolean gainedRequestedPool() {
    return gained() && !request().namesIps() && !request().isEmpty();
  }

  /** Whether the allocator chose the pool, and chose one that passes {@code test}. */
  boolean chose(Predicate<PoolDraft> test) {
    return had().isEmpty() && request().isEmpty() && gainedFrom(test);
  }

  boolean choseScope(Predicate<Scope> test) {
    return chose(pool -> pool.scope() != null && test.test(pool.scope()));
  }

  boolean gainedFrom(Predicate<PoolDraft> test) {
    PoolDraft pool = after.poolOf(has());
    return gained() && pool != null && test.test(pool);
  }

  /** Returns the pools with the Service's families that it got nothing from. */
  Stream<PoolDraft> passedOver() {
    return after.pools().values().stream()
        .filter(pool -> pool.hasFamiliesOf(service) && !pool.equals(after.poolOf(has())));
  }

  /** Whether it passed over a pool that it may use, and that passes {@code test}. */
  boolean passedOver(Predicate<PoolDraft> test) {
    return passedOver().filter(pool -> after.admits(pool, service)).anyMatch(test);
  }

  boolean isSharedIn(Observed state, List<String> ips) {
    return ips.stream().anyMatch(ip -> !state.otherHolders(ip, service.name()).isEmpty());
  }

  boolean joined() {
    return gained() && isSharedIn(now, has());
  }
}
