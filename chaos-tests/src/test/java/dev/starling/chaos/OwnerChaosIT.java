package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What happens to the owner of both service IPs, five nodes, each time from a steady state. */
@SharedLab("five-hosts")
@Tag("hosts")
@Tag("long")
class OwnerChaosIT extends ChaosCase {

  /** Whoever comes back takes the IPs back in a planned move, whatever had happened to it. */
  @Override
  protected void judgeReturn(Watch back) {
    back.oneOwner().nothingLost().clientEndsAt(owner);
  }

  @Test
  void anOwnerThatLosesPowerIsReplaced() {
    Watch watch = cutPower(owner);
    Steadiness.await(lab, Expected.of(others(owner)));

    watch.oneOwner().takenOverWithoutGrace(owner).clientEndsAt(heir);
  }

  @Test
  void anOwnerThatThawsSaysNothingBeforeItIsConfirmed() {
    Watch frozen = Watch.since(lab, speaker(owner).signal(Posix.SIGSTOP));
    Steadiness.await(lab, Expected.of(others(owner)));
    frozen.oneOwner().takenOver(owner).clientEndsAt(heir);

    Watch thawed = Watch.since(lab, speaker(owner).signal(Posix.SIGCONT));
    Steadiness.await(lab);

    thawed.oneOwner().nothingLost().clientEndsAt(owner);
    long together =
        thawed.events(owner).stream()
            .filter(event -> event.members().containsAll(nodes))
            .findFirst()
            .orElseThrow()
            .nanos();
    assertThat(thawed.answeredBy(owner)).isNotEmpty().allMatch(nanos -> nanos - together > 0);
  }

  @Test
  void anOwnerWhoseWordsAreLostIsReplacedAndSilent() {
    Watch watch = Watch.since(lab, lab.network().rule(Network.mute(owner)));
    Steadiness.await(lab, Expected.of(others(owner)));

    watch.oneOwner().takenOverWithoutGrace(owner).clientEndsAt(heir);
  }

  @Test
  void anOwnerThatHearsNothingIsReplacedAndSilent() {
    Watch watch = Watch.since(lab, lab.network().rule(Network.deafen(owner)));
    Steadiness.await(lab, Expected.of(others(owner)));

    watch.oneOwner().takenOverWithoutGrace(owner).clientEndsAt(heir);
  }

  @Test
  void anOwnerThatIsToldToEndHandsOverFirst() {
    Watch watch = Watch.since(lab, speaker(owner).end(Posix.SIGTERM));
    speaker(owner).awaitEnd(EXIT_LIMIT);
    Steadiness.await(lab, Expected.of(others(owner)));

    watch.briefOverlap().nothingLost().clientEndsAt(heir);
  }

  @Test
  void aDrainMovesAllAwayAndBackWithoutALoss() {
    Watch watch = Watch.start(lab);
    drain(owner, true);
    Steadiness.await(lab, Expected.of(nodes).withCandidates(others(owner)));
    watch.briefOverlap().nothingLost().noViewChange().clientEndsAt(heir);

    Watch back = Watch.start(lab);
    drain(owner, false);
    Steadiness.await(lab);
    back.briefOverlap().nothingLost().noViewChange().clientEndsAt(owner);
  }

  @Test
  void aDrainWaitsForNobodyWhoDoesNotTakeOver() {
    String bystander = others(owner, heir).getLast();
    speaker(bystander).signal(Posix.SIGSTOP);
    Watch watch = Watch.start(lab);
    drain(owner, true);
    List<String> live = others(bystander);
    Steadiness.await(lab, Expected.of(live).withCandidates(others(owner, bystander)));
    watch.takenOverWithoutGrace(owner);
    watch.briefOverlap().nothingLost().clientEndsAt(heir);

    speaker(bystander).signal(Posix.SIGCONT);
    drain(owner, false);
    Steadiness.await(lab);
  }

  @Test
  void aNodeThatIsNotTheOwnerStealsNothingWhenItRestarts() {
    String bystander = Plan.order(nodes, lab.plan().ipv4()).getLast();
    Watch watch = Watch.start(lab);
    for (int signal : new int[] {Posix.SIGKILL, Posix.SIGTERM}) {
      restart(bystander, signal);
      Steadiness.await(lab);
    }

    watch.oneOwner().nothingLost().onlyFrom(owner).clientEndsAt(owner);
  }

  @Test
  void allCanBeRestartedOneByOneWithoutALoss() {
    Watch watch = Watch.start(lab);
    for (String node : nodes) {
      restart(node, Posix.SIGTERM);
      Steadiness.await(lab);
    }

    watch.briefOverlap().nothingLost().clientEndsAt(owner);
  }

  @Test
  void theCoordinatorAndTheNextInLineMayDieTogether() {
    List<String> oldestFirst = lab.status(owner).orElseThrow().members();
    List<String> dead = oldestFirst.subList(0, 2);
    Watch watch = Watch.start(lab);
    dead.forEach(node -> speaker(node).end(Posix.SIGKILL));
    Expected rest = Expected.of(others(dead.toArray(String[]::new)));
    Steadiness.await(lab, rest);

    watch.oneOwner().nothingLost().clientEndsAtOwnersOf(rest);
  }

  @Test
  void theOwnerAndItsHeirMayLosePowerTogether() {
    Expected rest = Expected.of(others(owner, heir));
    Watch watch = cutPower(owner, heir);
    Steadiness.await(lab, rest);

    watch.oneOwner().takenOverWithoutGrace(owner).clientEndsAtOwnersOf(rest);
  }
}
