package dev.starling.chaos.history.judge;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Why the judge accepts something that would otherwise be a finding. */
public enum Excuse {
  MOVE_AFTER_A_FAULT,
  MOVE_AS_A_PARTITION_HEALS,
  MOVE_AS_A_FAILBACK,
  MOVE_FOR_AN_EVEN_SPREAD,
  NO_FAILBACK_WHILE_DAMPED,
  PROMOTION_AFTER_A_FAULT,
  TWO_PRIMARIES_BRIEFLY,
  TWO_PRIMARIES_OUT_OF_TOUCH,
  TWO_ANSWER_BRIEFLY,
  SHORT_OUTAGE,
  OUTAGE_WITHOUT_A_FIT_HOST,
  SHARE_LOST_IN_A_FAILOVER,
  CONNECTION_BROKEN_WITH_ITS_HOST,
  LOSS_ON_STARVED_CORES;

  /** A table of how often each excuse applied. */
  public static String table(Map<Excuse, Integer> counts) {
    return Stream.of(values())
        .map(each -> "%7s  %s".formatted(counts.getOrDefault(each, 0), each.name()))
        .map(line -> line.toLowerCase(Locale.ROOT).replace('_', ' '))
        .collect(Collectors.joining("\n", "How often each excuse applied:\n", ""));
  }
}
