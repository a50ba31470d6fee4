package dev.starling.core.cluster;

import static dev.starling.core.Cast.GOOD;
import static dev.starling.core.Cast.member;
import static dev.starling.core.Cast.members;
import static dev.starling.core.Cast.said;
import static dev.starling.core.Cast.setOf;
import static dev.starling.core.Cast.view;
import static dev.starling.core.Cast.viewOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.Description;
import dev.starling.election.NodeFacts;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberTableTest {
  private static final Description DRAINING = new Description(true, true, setOf("eth0"));

  private final MemberTable memberTable = new MemberTable(member("a"), "a");

  @BeforeEach
  void expectFive() {
    memberTable.expect(setOf("a", "b", "c", "d", "e"));
  }

  @Test
  void beforeAViewThereIsNobody() {
    assertThat(memberTable.members()).isEmpty();
    assertThat(memberTable.expectedMembers()).isZero();
    assertThat(memberTable.confirmedMembers()).isZero();
    assertThat(memberTable.isReplaced()).isFalse();
    assertThat(memberTable.facts(GOOD)).isEmpty();
  }

  @Test
  void nodeIsFoundThroughTheTableOfTheExpected() {
    MemberId stranger = member("stranger");
    memberTable.install(viewOf(1, List.of(member("b"), member("a"), stranger), List.of()));
    assertThat(memberTable.nodeOf(member("b"))).isEqualTo("b");
    assertThat(memberTable.nodeOf(stranger)).isNull();
    assertThat(memberTable.nameOf(stranger)).isEqualTo(stranger.toString());
    assertThat(memberTable.names(memberTable.members()))
        .containsExactly("b", "a", stranger.toString());
    assertThat(memberTable.expectedMembers()).isEqualTo(2);
    assertThat(memberTable.facts(GOOD)).containsOnlyKeys("a", "b");
    assertThat(memberTable.covers(setOf("a", "b"))).isTrue();
    assertThat(memberTable.covers(setOf("a", "b", "c"))).isFalse();
  }

  @Test
  void ownNodeIsKnownThoughNobodyExpectsIt() {
    memberTable.expect(setOf("b"));
    assertThat(memberTable.nodeOf(member("a"))).isEqualTo("a");
    assertThat(memberTable.knownNodes()).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void whoIsMergedAwayFromALargerGroupHasToSettle() {
    View four = view(1, "a", "b", "c", "d");
    List<MemberId> before = four.members();
    List<MemberId> alone = List.of(member("e"));
    memberTable.install(four);

    boolean settle =
        memberTable.install(viewOf(2, List.of(member("e"), member("a")), List.of(alone, before)));

    assertThat(settle).isTrue();
    assertThat(memberTable.isPast(four.id())).as("they go on in it").isFalse();
  }

  @Test
  void whoComesIntoAMajorityNeedsNotSettleForAMemberThatStayedBehind() {
    View two = view(1, "a", "b");
    memberTable.install(two);

    boolean settle =
        memberTable.install(
            viewOf(
                2,
                List.of(member("a"), member("c"), member("d")),
                List.of(two.members(), List.of(member("c")), List.of(member("d")))));

    assertThat(settle).isFalse();
  }

  @Test
  void memberIsConfirmedByWhatItSaidInThisVeryView() {
    View first = view(1, "a", "b", "c");
    memberTable.install(first);
    memberTable.describe(member("b"), said(1, first, GOOD));
    assertThat(memberTable.confirmedMembers()).isEqualTo(2);
    assertThat(memberTable.knowsAll()).isFalse();
    View second = view(2, "a", "b");
    memberTable.install(second);
    assertThat(memberTable.confirmedMembers()).isEqualTo(1);
    assertThat(memberTable.knowsAll()).as("what was told before still counts").isTrue();
    assertThat(memberTable.descriptionOf(member("b"))).isEqualTo(GOOD);
    memberTable.describe(member("b"), said(2, second, GOOD));
    assertThat(memberTable.confirmedMembers()).isEqualTo(2);
  }

  @Test
  void onlyANewerDescriptionIsTakenOver() {
    View view = view(1, "a", "b");
    memberTable.install(view);
    memberTable.describe(member("b"), said(5, view, GOOD));
    memberTable.describe(member("b"), said(4, view, DRAINING));
    memberTable.describe(member("b"), said(5, view, DRAINING));
    assertThat(memberTable.descriptionOf(member("b"))).isEqualTo(GOOD);
    assertThat(memberTable.hasApplied(member("b"), 5)).isTrue();
    assertThat(memberTable.hasApplied(member("b"), 4)).isFalse();
    assertThat(memberTable.isAnyPeerDraining()).isFalse();
    memberTable.describe(member("b"), said(6, view, DRAINING));
    assertThat(memberTable.descriptionOf(member("b"))).isEqualTo(DRAINING);
    assertThat(memberTable.isAnyPeerDraining()).isTrue();
  }

  @Test
  void earlyDescriptionOfAJoinerIsKeptUntilItsView() {
    memberTable.install(view(1, "a"));
    View next = view(2, "a", "b");
    memberTable.describe(member("b"), said(1, next, GOOD));
    assertThat(memberTable.hasApplied(member("b"), 1)).isFalse();
    memberTable.install(next);
    assertThat(memberTable.hasApplied(member("b"), 1)).isTrue();
    assertThat(memberTable.knowsAll()).isTrue();
    assertThat(memberTable.confirmedMembers()).isEqualTo(2);
  }

  @Test
  void descriptionsOfStrangersAreBounded() {
    View view = view(1, "a");
    memberTable.install(view);
    for (int i = 0; i < 3000; i++) {
      memberTable.describe(new MemberId(i, 1), said(1, view, GOOD));
    }
    assertThat(memberTable.knows(new MemberId(1023, 1))).isTrue();
    assertThat(memberTable.knows(new MemberId(2000, 1))).isFalse();
  }

  @Test
  void whoeverLeavesIsForgotten() {
    View first = view(1, "a", "b");
    memberTable.install(first);
    memberTable.describe(member("b"), said(1, first, GOOD));
    memberTable.install(view(2, "a"));
    assertThat(memberTable.knows(member("b"))).isFalse();
    assertThat(memberTable.isPast(first.id())).isTrue();
    assertThat(memberTable.isPast(view(2, "a").id())).isFalse();
  }

  @Test
  void sixteenPastViewsAreRemembered() {
    for (int i = 1; i <= 20; i++) {
      memberTable.install(view(i, "a"));
    }
    assertThat(Stream.iterate(1, i -> i + 1).limit(20))
        .filteredOn(i -> memberTable.isPast(view(i, "a").id()))
        .hasSize(16)
        .startsWith(4)
        .endsWith(19);
  }

  /* By their ids the nodes come in the order d, c, b, e, a. */
  @ParameterizedTest
  @CsvSource({
    "a b c, d e,   true",
    "a b,   c d e, false",
    "a b,   d,     true",
    "a,     b d,   false",
    "d a,   c b,   true",
    "a d,   c b,   false",
    "a c,   d b,   false",
    "c a,   b e,   true",
    "a,     e,     false",
    "b d,   c,     false"
  })
  void largerGroupStaysOrOfTwoAlikeTheOneWithTheLowerCoordinator(
      String one, String other, boolean stays) {
    assertThat(Stream.of("a", "b", "c", "d", "e").map(Cast::member).sorted())
        .isEqualTo(members("d", "c", "b", "e", "a"));
    for (boolean reversed : new boolean[] {false, true}) {
      View merged = reversed ? merged(other, one) : merged(one, other);
      var fresh = new MemberTable(member("a"), "a");
      assertThat(fresh.install(merged)).isEqualTo(!stays);
    }
  }

  @Test
  void stayingSpeakerForgetsWhatTheOtherGroupSaidBefore() {
    View before = view(1, "a", "b");
    View theirs = view(9, "c");
    View merged = merged("a b", "c");
    memberTable.install(before);
    memberTable.describe(member("b"), said(1, before, GOOD));
    memberTable.describe(member("c"), said(1, theirs, GOOD));
    assertThat(memberTable.install(merged)).isFalse();
    assertThat(memberTable.knows(member("b"))).isTrue();
    assertThat(memberTable.knows(member("c"))).isFalse();
  }

  @Test
  void whatTheOtherGroupSaidBeforeIsNotHeardAfterwardsEither() {
    View merged = merged("a b", "c");
    memberTable.install(view(1, "a", "b"));
    memberTable.install(merged);
    memberTable.describe(member("c"), said(1, view(9, "c"), DRAINING));
    assertThat(memberTable.knows(member("c"))).isFalse();
    memberTable.describe(member("c"), said(2, merged, GOOD));
    assertThat(memberTable.descriptionOf(member("c"))).isEqualTo(GOOD);
    View next = view(21, "a", "b", "c");
    memberTable.install(next);
    memberTable.describe(member("c"), said(3, next, DRAINING));
    assertThat(memberTable.descriptionOf(member("c"))).isEqualTo(DRAINING);
  }

  @Test
  void whatWasSaidInTheMergedViewIsKept() {
    View merged = merged("a b", "c");
    memberTable.install(view(1, "a", "b"));
    memberTable.describe(member("c"), said(2, merged, GOOD));
    memberTable.install(merged);
    assertThat(memberTable.knows(member("c"))).isTrue();
  }

  @Test
  void losingSpeakerForgetsEverybody() {
    View before = view(1, "a", "b");
    View merged = merged("c d e", "a b");
    memberTable.install(before);
    memberTable.describe(member("b"), said(1, before, GOOD));
    memberTable.describe(member("c"), said(4, merged, GOOD));
    assertThat(memberTable.install(merged)).isTrue();
    assertThat(memberTable.knows(member("b"))).isFalse();
    assertThat(memberTable.knows(member("c"))).isTrue();
  }

  @Test
  void youngerOfTwoMembersOnANodeCounts() {
    MemberId older = MemberId.of("b", 1);
    MemberId younger = MemberId.of("b", 2);
    View view = viewOf(1, List.of(older, member("a"), younger), List.of());
    memberTable.install(view);
    memberTable.describe(older, said(1, view, GOOD));
    assertThat(memberTable.facts(GOOD))
        .containsEntry(
            "b", new NodeFacts("b", true, false, false, setOf(), Collections.emptySortedSet()));
    memberTable.describe(younger, said(1, view, DRAINING));
    assertThat(memberTable.facts(GOOD))
        .containsEntry(
            "b", new NodeFacts("b", true, true, true, setOf("eth0"), Collections.emptySortedSet()));
    assertThat(memberTable.expectedMembers()).isEqualTo(2);
    assertThat(memberTable.confirmedMembers()).isEqualTo(2);
    assertThat(memberTable.isReplaced()).isFalse();
  }

  @Test
  void speakerIsReplacedByAYoungerMemberOnItsNode() {
    memberTable.install(viewOf(1, List.of(MemberId.of("a", 1), member("a")), List.of()));
    assertThat(memberTable.isReplaced()).isFalse();
    memberTable.install(viewOf(2, List.of(member("a"), MemberId.of("a", 1)), List.of()));
    assertThat(memberTable.isReplaced()).isTrue();
  }

  private static View merged(String one, String other) {
    List<List<MemberId>> groups =
        Stream.of(one, other).map(group -> members(group.split(" "))).toList();
    return viewOf(20, groups.stream().flatMap(List::stream).toList(), groups);
  }
}
