package dev.starling.chaos.kube.differential;

import static dev.starling.chaos.kube.differential.ServiceDraft.PREFER;
import static dev.starling.chaos.kube.differential.ServiceDraft.REQUIRE;
import static dev.starling.chaos.kube.differential.ServiceDraft.SINGLE;

import dev.starling.chaos.kube.differential.ServiceDraft.Kind;

/** MetalLB's rules. A rule counts as reached when both allocators show its effect. */
enum Rule {
  UNSCOPED_POOL,
  PRIORITY,
  SCOPED_POOL_FIRST,
  NAMESPACE_LIST,
  NAMESPACE_SELECTOR,
  SERVICE_SELECTOR,
  SCOPE_EXCLUDES,
  NO_AUTO_ASSIGN,
  NO_AUTO_ASSIGN_ON_REQUEST,
  RANGES_AS_LISTED,
  HUGE_POOL,
  BUGGY_IP_GIVEN,
  BUGGY_IP_SKIPPED,
  BUGGY_IP_REFUSED,
  EXHAUSTED,
  FREED_IP_REUSED,
  OTHER_CLASS,
  REQUESTED_IP,
  REQUESTED_IP_OLD_PREFIX,
  REQUESTED_POOL,
  REQUESTED_POOL_OLD_PREFIX,
  CURRENT_PREFIX_WINS,
  EMPTY_CURRENT_PREFIX_WINS,
  SPEC_IP,
  CHANGED_REQUEST_MOVES,
  MALFORMED_REQUEST_KEEPS_IP,
  SHARED_WITH_CLUSTER,
  SHARED_WITH_LOCAL,
  SHARING_REFUSED,
  CHANGED_SHARER_LEAVES,
  SINGLE_STACK_IPV6,
  REQUIRE_GETS_BOTH,
  REQUIRE_GETS_NONE,
  PREFER_GETS_BOTH,
  PREFER_GETS_ONE,
  FAMILY_ADDED_LATER,
  CHANGED_FAMILIES,
  SHRUNK_POOL_RENUMBERS,
  CHANGED_SCOPE_RENUMBERS;

  boolean isShownBy(Transition t) {
    return choosesPool(t) || choosesAddress(t) || meetsRequest(t) || sharesOrMoves(t);
  }

  private boolean choosesPool(Transition t) {
    return switch (this) {
      case UNSCOPED_POOL -> t.chose(pool -> pool.scope() == null);
      case PRIORITY ->
          t.choseScope(scope -> scope.priority() > 0)
              && t.passedOver(pool -> pool.autoAssign() && pool.scope() != null);
      case SCOPED_POOL_FIRST ->
          t.choseScope(_ -> true)
              && t.passedOver(pool -> pool.autoAssign() && pool.scope() == null);
      case NAMESPACE_LIST ->
          t.choseScope(scope -> scope.namespaces().contains(t.service().namespace()));
      case NAMESPACE_SELECTOR ->
          t.choseScope(
              s -> !s.teams().isEmpty() && !s.namespaces().contains(t.service().namespace()));
      case SERVICE_SELECTOR -> t.choseScope(scope -> !scope.tiers().isEmpty());
      case SCOPE_EXCLUDES ->
          reachedLastResort(t)
              && t.passedOver().anyMatch(p -> p.autoAssign() && !t.after().admits(p, t.service()));
      case NO_AUTO_ASSIGN -> reachedLastResort(t) && t.passedOver(pool -> !pool.autoAssign());
      case NO_AUTO_ASSIGN_ON_REQUEST -> t.gainedFrom(pool -> !pool.autoAssign());
      case EXHAUSTED -> t.refused() && t.request().isEmpty() && t.passedOver(PoolDraft::autoAssign);
      case OTHER_CLASS ->
          t.isWritten() && t.service().kind() == Kind.OTHER_CLASS && t.has().isEmpty();
      default -> false;
    };
  }

  private static boolean reachedLastResort(Transition t) {
    return t.chose(pool -> pool.scope() == null) || (t.refused() && t.request().isEmpty());
  }

  private boolean choosesAddress(Transition t) {
    boolean firstIps = t.gained() && t.had().isEmpty() && !t.request().namesIps();
    return switch (this) {
      case RANGES_AS_LISTED ->
          firstIps
              && t.gainedFrom(
                  p -> p.ipv4().size() > 1 && p.ipv4().getFirst().contains(t.has().getFirst()));
      case HUGE_POOL ->
          t.has().stream().anyMatch(PoolDraft::isIpv6)
              && t.gainedFrom(pool -> pool.ipv6().getFirst().text().endsWith("/64"));
      case BUGGY_IP_GIVEN -> firstIps && PoolDraft.isBuggy(t.has().getFirst());
      case BUGGY_IP_SKIPPED ->
          firstIps && t.has().getFirst().endsWith(".1.1") && t.gainedFrom(PoolDraft::avoidBuggyIps);
      case BUGGY_IP_REFUSED ->
          t.refused()
              && !t.request().isMalformed()
              && t.request().addresses().stream()
                  .anyMatch(ip -> t.passedOver(pool -> pool.lists(ip) && !pool.contains(ip)));
      case FREED_IP_REUSED -> t.gained() && !t.isWritten() && t.isSharedIn(t.old(), t.has());
      case SINGLE_STACK_IPV6 ->
          firstIps && t.hasPolicy(SINGLE) && PoolDraft.isIpv6(t.has().getFirst());
      case REQUIRE_GETS_BOTH -> firstIps && t.hasPolicy(REQUIRE) && t.has().size() == 2;
      case REQUIRE_GETS_NONE -> t.refused() && t.hasPolicy(REQUIRE) && !t.request().namesIps();
      case PREFER_GETS_BOTH -> firstIps && t.hasPolicy(PREFER) && t.has().size() == 2;
      case PREFER_GETS_ONE -> firstIps && t.hasPolicy(PREFER) && t.has().size() == 1;
      case FAMILY_ADDED_LATER -> t.gained() && !t.isWritten() && t.had().size() == 1 && !t.lost();
      default -> false;
    };
  }

  private boolean meetsRequest(Transition t) {
    ServiceDraft.Request request = t.request();
    boolean edited = !request.equals(t.was().request()) && !t.had().isEmpty();
    return switch (this) {
      case REQUESTED_IP -> t.gainedRequestedIps() && request.ips().current() != null;
      case REQUESTED_IP_OLD_PREFIX -> t.gainedRequestedIps() && request.ips().isOldOnly();
      case REQUESTED_POOL -> t.gainedRequestedPool() && request.pool().current() != null;
      case REQUESTED_POOL_OLD_PREFIX -> t.gainedRequestedPool() && request.pool().isOldOnly();
      case CURRENT_PREFIX_WINS ->
          t.gained() && !request.isEmpty() && (request.ips().hasBoth() || request.pool().hasBoth());
      case EMPTY_CURRENT_PREFIX_WINS ->
          t.isWritten()
              && request.isEmpty()
              && request.ips().hasBoth()
              && !t.has().isEmpty()
              && !t.has().contains(request.ips().old());
      case SPEC_IP -> t.gainedRequestedIps() && !request.specIp().isEmpty();
      case CHANGED_REQUEST_MOVES -> edited && t.gained();
      case MALFORMED_REQUEST_KEEPS_IP -> edited && request.isMalformed() && !t.lost();
      default -> false;
    };
  }

  private boolean sharesOrMoves(Transition t) {
    ServiceDraft.Sharing sharing = t.service().sharing();
    boolean onlyLabelsChanged = t.service().equals(t.was().withTier(t.service().tier()));
    return switch (this) {
      case SHARED_WITH_CLUSTER -> t.joined() && !sharing.local();
      case SHARED_WITH_LOCAL -> t.joined() && sharing.local() && !sharing.app().isEmpty();
      case SHARING_REFUSED ->
          t.refused()
              && !sharing.key().value().isEmpty()
              && t.isSharedIn(t.now(), t.request().addresses());
      case CHANGED_SHARER_LEAVES -> t.lost() && !sharing.equals(t.was().sharing());
      case CHANGED_FAMILIES ->
          t.gained() && !t.had().isEmpty() && !t.service().stack().equals(t.was().stack());
      case SHRUNK_POOL_RENUMBERS -> t.lost() && t.after().poolOf(t.had()) == null;
      case CHANGED_SCOPE_RENUMBERS ->
          t.lost() && onlyLabelsChanged && t.after().poolOf(t.had()) != null;
      default -> false;
    };
  }
}
