package dev.starling.kube.model;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The words of a pool's {@link ModelRules#WITHDRAW_ANNOTATION}.
 *
 * <p>An IP in use stays announced when its last advertisement is deleted, so that a slip causes no
 * outage. An operator who moves a pool from layer 2 to BGP does want the old announcement to end,
 * and names that protocol here. Without the annotation it would go on for as long as the Services
 * have their IPs. Unknown words are kept, so that a typo can be reported. {@code
 * IpsInUseTest.aWithdrawnProtocolEndsAndThePoolsDeletionDoesNotUndoThat} shows the effect.
 *
 * @param protocols the known words, in lower case
 * @param unknown the other words, as written
 */
public record WithdrawAnnotation(List<String> protocols, List<String> unknown) {
  public static final String LAYER2 = "layer2";
  public static final String BGP = "bgp";

  private static final List<String> KNOWN = List.of(LAYER2, BGP);
  private static final int WORDS_MAX = 3;
  private static final int WORD_LENGTH_MAX = 20;

  /** Reads the annotation. Case and spaces around a word do not matter. */
  public static WithdrawAnnotation of(AddressPool pool) {
    List<String> words =
        Stream.of(
                pool.annotations().getOrDefault(ModelRules.WITHDRAW_ANNOTATION, "").split(",", -1))
            .map(String::strip)
            .filter(word -> !word.isEmpty())
            .distinct()
            .toList();
    List<String> lowered = words.stream().map(WithdrawAnnotation::lower).toList();
    return new WithdrawAnnotation(
        KNOWN.stream().filter(lowered::contains).toList(),
        words.stream().filter(word -> !KNOWN.contains(lower(word))).toList());
  }

  /** Names the unknown words in a clause of limited length; empty if there is none. */
  public String fault() {
    if (unknown.isEmpty()) {
      return "";
    }
    int more = unknown.size() - WORDS_MAX;
    return unknown.stream().limit(WORDS_MAX).map(it -> quoted(it)).collect(Collectors.joining(", "))
        + (more > 0 ? " and " + more + " more" : "")
        + (unknown.size() == 1 ? " is not one of " : " are not among ")
        + String.join(", ", KNOWN);
  }

  private static String lower(String word) {
    return word.toLowerCase(Locale.ROOT);
  }

  private static String quoted(String word) {
    String cut =
        word.length() > WORD_LENGTH_MAX ? word.substring(0, WORD_LENGTH_MAX) + "..." : word;
    return "`" + cut.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?") + "`";
  }
}
