package dev.starling.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.CommandScheduler.Start;
import dev.starling.core.health.Mandate.Order;
import dev.starling.core.health.Mandate.Result;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The commands of a service with a primary follow the core's orders, and report each result. */
class PrimaryOrdersTest {
  private static final Takeover PROMOTES =
      new Takeover(3_000_000_000L, true, true, false, false, 0);
  private static final Order PROMOTE = Order.promotion(1, "start", "");
  private static final Order DEMOTE = Order.demotion(2, "silent", "", /* urgent= */ true);

  private final CommandScheduler<String> scheduler =
      new CommandScheduler<>("a", _ -> true, _ -> true, _ -> HostState.STOPPED);

  private static ServiceIp ip(int number) {
    return ServiceIp.of("192.0.2." + number);
  }

  private void configure(int services) {
    List<ServiceCommands<String>> all = new ArrayList<>();
    for (int i = 0; i < services; i++) {
      all.add(
          new ServiceCommands<>(
              "db" + i, List.of(ip(i)), true, true, true, true, false, false, PROMOTES, ""));
    }
    scheduler.configure(all, Duration.ZERO, Duration.ofSeconds(30), 0);
  }

  private List<Start<String>> order(int services, Order order) {
    Map<ServiceIp, Order> orders = new HashMap<>();
    IntStream.range(0, services).forEach(i -> orders.put(ip(i), order));
    var election =
        new ElectionState(
            null, false, 0, false, Set.of(), Set.of(), new Mandate(orders, true, true));
    return scheduler.update(election, true, 0, 0);
  }

  @Test
  void theDemotionsOfManyPrimariesStartAtOnce() {
    configure(64);

    assertThat(order(64, DEMOTE)).hasSize(64);
  }

  @Test
  void theFirstDemotionsOfStandbysTakeTurns() {
    configure(64);

    assertThat(order(64, Order.demotion(1, "start", "", /* urgent= */ false))).hasSize(8);
  }

  @Test
  void eachOrderRunsOnceAndReportsItsResult() {
    configure(1);
    scheduler.ended(order(1, PROMOTE).getFirst(), false);
    assertThat(order(1, PROMOTE)).isEmpty();

    scheduler.ended(order(1, Order.promotion(2, "retry", "")).getFirst(), true);

    assertThat(scheduler.takeResults())
        .containsExactly(new Result(ip(0), 1, false), new Result(ip(0), 2, true));
  }

  @Test
  void aDemotionOverrulesARunningPromotion() {
    configure(1);
    Start<String> claim = order(1, PROMOTE).getFirst();
    assertThat(scheduler.overruled()).isEmpty();

    assertThat(order(1, DEMOTE)).isEmpty();
    assertThat(scheduler.overruled()).containsExactly(claim);

    scheduler.ended(claim, false);
    assertThat(order(1, DEMOTE)).singleElement().matches(it -> !it.run().change().owned());
  }

  @Test
  void theDemotionOfARemovedServiceIsConfirmedAfterItsCommand() {
    configure(1);
    scheduler.ended(order(1, PROMOTE).getFirst(), true);
    var _ = scheduler.takeResults();
    Order removal = Order.demotion(2, Mandate.NOT_CONFIGURED, "", /* urgent= */ true);

    configure(0);
    Start<String> release = order(1, removal).getFirst();
    assertThat(scheduler.takeResults()).isEmpty();

    scheduler.ended(release, true);
    assertThat(order(1, removal)).isEmpty();
    assertThat(scheduler.takeResults()).containsExactly(new Result(ip(0), 2, true));
  }
}
