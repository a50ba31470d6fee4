package dev.starling.core.health;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PromotionTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.1");
  private static final long RETRY = Promotion.RETRY_NANOS;

  private final Promotion promotion = new Promotion();
  private final Transitions transitions = new Transitions();

  @Test
  void aReleaseThatFailsAtBootRunsAgainOnceTheApplicationIsUp() {
    failAtStart();
    promotion.review(transitions, /* dead= */ true, RETRY);
    assertThat(transitions.isIdle()).isTrue();
    Map<ServiceIp, Roles.Role> roles = new HashMap<>();
    promotion.addTo(roles, List.of(IP), transitions);
    assertThat(roles).as("the host neither blocks a promotion nor takes the IP back").isEmpty();

    promotion.review(transitions, /* dead= */ false, 2 * RETRY);
    assertThat(transitions.isReleasing(IP)).isTrue();
    promotion.released(next(), true, 2 * RETRY);
    promotion.review(transitions, /* dead= */ false, 4 * RETRY);
    assertThat(transitions.isIdle()).isTrue();
  }

  @Test
  void aClaimEndsThoseAttempts() {
    failAtStart();
    transitions.record(IP, new Transitions.Change(true, "failover", "n2"));
    promotion.began(next());
    promotion.review(transitions, /* dead= */ false, RETRY);
    assertThat(transitions.isIdle()).isTrue();
  }

  private void failAtStart() {
    transitions.record(IP, new Transitions.Change(false, "start", ""));
    promotion.released(next(), false, 0);
  }

  private Transitions.Run next() {
    return requireNonNull(transitions.poll(_ -> false));
  }
}
