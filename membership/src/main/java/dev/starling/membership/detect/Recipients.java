package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import java.util.List;

/**
 * The members that get a report: the oldest in reach, because one of them installs the next view.
 */
final class Recipients {
  /**
   * How many members are told of an alert at first: whoever might have to act as coordinator. Twice
   * as many with each repetition, since in a split all of the first may be on the other side.
   */
  static final int TOLD = 8;

  private final MemberId self;
  private final Subjects subjects;
  private final Suspicions suspicions;
  private List<MemberId> members;

  Recipients(MemberId self, Subjects subjects, Suspicions suspicions) {
    this.self = self;
    this.subjects = subjects;
    this.suspicions = suspicions;
    members = List.of(self);
  }

  void viewInstalled(List<MemberId> view) {
    members = view;
  }

  void tell(MemberId subject, Signal signal, int most, List<Effect> effects) {
    int told = 0;
    for (MemberId member : members) {
      if (member.equals(subject) || isUnreachable(member)) {
        continue;
      }
      if (!member.equals(self)) {
        effects.add(new Effect.Send(member, signal));
      }
      told++;
      if (told == most) {
        return;
      }
    }
  }

  boolean mayHaveToAct(MemberId subject) {
    return members.stream()
        .filter(member -> !member.equals(subject) && !isUnreachable(member))
        .limit(TOLD)
        .anyMatch(self::equals);
  }

  private boolean isUnreachable(MemberId member) {
    return suspicions.contains(member) || subjects.isSilent(member);
  }
}
