package dev.starling.speaker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.lang.ArchRule;
import java.util.regex.Pattern;

/**
 * The rule that a method which is named as a question sets no field. A reader assumes that such a
 * call can be dropped, repeated, or moved behind an {@code &&}.
 *
 * <p>The rule sees assignments in the method and in its lambdas. It does not follow calls, so it
 * misses a change to a collection.
 */
final class QuestionRule {
  private static final Pattern QUESTION =
      Pattern.compile(
          "(is|are|was|were|has|does|did|can|may|must|should|will|would|needs|lacks|awaits"
              + "|knows|wants|allows|accepts|admits|covers|keeps|holds|delays)([A-Z].*)?");

  private QuestionRule() {}

  static ArchRule create() {
    return noClasses()
        .should()
        .setFieldWhere(
            DescribedPredicate.describe(
                "the method is named as a question", access -> isQuestion(access.getOrigin())))
        .because("an effect belongs in a command of its own, or in the method's name");
  }

  private static boolean isQuestion(JavaCodeUnit method) {
    return QUESTION.matcher(method.getName()).matches()
        && !method.getRawReturnType().isEquivalentTo(void.class);
  }
}
