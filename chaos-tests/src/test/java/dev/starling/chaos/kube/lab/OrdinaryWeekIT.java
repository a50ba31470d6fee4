package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.Helm;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.SpeakerImage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** In an imitation of Calico no IP changes, and only a deleted Service fails requests. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kubernetes")
@Tag("long")
@Tag("alone")
class OrdinaryWeekIT {
  private @Nullable OrdinaryWeek started;

  private OrdinaryWeek week;

  @BeforeAll
  void install() {
    KubeNeeds.assumeNodes();
    SpeakerImage.assumeMade();
    week = new OrdinaryWeek(KubeLabSetup.find(Needs.home()), Helm.assume(3).program());
    started = week;
    week.install();
  }

  @AfterAll
  void remove() {
    if (started != null) {
      started.close();
    }
  }

  @Test
  @Order(1)
  void aPoolTypoInTheValuesAndItsRepairFailNoRequest() {
    assertMeetsTarget(week.mistypedValues());
  }

  @Test
  @Order(2)
  void aRenameOfThePoolFailsNoRequest() {
    assertMeetsTarget(week.renamedPool());
  }

  @Test
  @Order(3)
  void aForcedSyncKeepsTheIpsAndFailsRequestsOnlyWhileTheServicesAreDeleted() {
    WeekEvent event = week.forcedSync();

    assertMeetsTarget(event);
    assertThat(event.phase().failures()).as("the client notices a deleted Service").isNotEmpty();
  }

  @Test
  @Order(4)
  void aPluginUpgradeFailsNoRequest() {
    assertMeetsTarget(week.pluginUpgrade());
  }

  @Test
  @Order(5)
  void aPreferredNodeTakesItsIpsOnlyAfterItsTunnelIsUp() {
    WeekEvent event = week.joinedNode();

    assertMeetsTarget(event);
    assertThat(event.phase().moves(WebApplication.RESTRICTED)).isNotEmpty();
  }

  @Test
  @Order(6)
  void aTypoInAnIpAddressPoolAndItsRepairFailNoRequest() {
    assertMeetsTarget(week.mistypedObject());
  }

  private static void assertMeetsTarget(WeekEvent event) {
    System.out.println(event.line() + "\n" + event.describe());
    assertThat(event.meetsTarget()).as(event.line()).isTrue();
    // A client that fell far behind 200 requests a second would prove little.
    assertThat(event.phase().requests()).isGreaterThan((int) (0.15 * event.phase().millis()));
  }
}
