package dev.starling.core.announce.l2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RouterUpdateTest implements RouterUpdate.Wire {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.100");

  private final RouterUpdate update = new RouterUpdate();
  private final List<ServiceIp> requested = new ArrayList<>();
  private boolean owned = true;
  private boolean present = true;
  private boolean failing;
  private int resolutions;
  private int tests;
  private long now = -1_000_000_000L;

  @Test
  void theRoundsOfAClaimHaveRequestsAndTheRefreshHasNone() {
    update.announced(IP, true, now);
    run(5);
    assertThat(requested).containsExactly(IP);

    run(1_100);
    update.announced(IP, false, now);
    assertThat(run(60_000)).isEqualTo(Instants.NEVER);
    update.announced(IP, false, now);
    run(1_000);
    assertThat(requested).hasSize(2);
    assertThat(tests).isEqualTo(1);
  }

  @Test
  void aLargeMoveIsAnnouncedFirstAndItsRequestsArePacedUntilTheRelease() {
    for (int i = 0; i < 1_000; i++) {
      update.announced(ServiceIp.of("2001:db8::" + i), true, now);
      run(i % 8 == 0 ? 1 : 0);
    }
    assertThat(requested).isEmpty();

    run(1_000);
    owned = false;
    assertThat(run(10_000)).isEqualTo(Instants.NEVER);
    assertThat(requested).doesNotHaveDuplicates().hasSizeBetween(250, 266);
  }

  @Test
  void anAbsentRouterIsAskedForOnceInARound() {
    present = false;
    update.announced(IP, true, now);

    assertThat(run(6_000)).isEqualTo(Instants.NEVER);
    assertThat(resolutions).isEqualTo(1);
    assertThat(requested).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void threeFailedTestsAreAFindingUntilTheRouterLearnsOrTheIpLeaves(boolean learns) {
    failing = true;
    update.announced(IP, true, now);
    run(7_400);
    assertThat(update.misdirected()).isEmpty();
    run(200);
    assertThat(update.misdirected()).contains(IP);

    assertThat(requested).hasSizeGreaterThan(3);

    failing = !learns;
    owned = learns;
    assertThat(run(10_000)).isEqualTo(Instants.NEVER);
    assertThat(update.misdirected()).isEmpty();
  }

  private long run(long millis) {
    long end = Instants.after(now, millis);
    long due = update.advance(this, now);
    while (due <= end) {
      due = update.advance(this, due);
    }
    now = end;
    return due;
  }

  @Override
  public boolean owns(ServiceIp ip) {
    return owned;
  }

  @Override
  public void resolve() {
    resolutions++;
  }

  @Override
  public boolean pollResolution() {
    return present;
  }

  @Override
  public void request(ServiceIp ip) {
    requested.add(ip);
  }

  @Override
  public void ping(ServiceIp ip) {
    tests++;
  }

  @Override
  public boolean hasFailed() {
    return failing;
  }
}
