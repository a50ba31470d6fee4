package dev.starling.speaker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A list of optional features uses the features, and they use shared code. If that code used the
 * list in turn, no part of the circle could be read or initialised without all the others. Code
 * below a list gets what it needs as an argument.
 */
@AnalyzeClasses(
    packages = "dev.starling",
    importOptions = {ImportOption.DoNotIncludeTests.class, ModuleRulesTest.WithoutTestJars.class})
final class FeatureListsTest {
  @ArchTest
  static void nothingThatAListOfFeaturesUsesLeadsBackToIt(JavaClasses classes) {
    Map<String, Set<String>> uses = new HashMap<>();
    for (JavaClass type : classes) {
      Set<String> used = uses.computeIfAbsent(fileOf(type), _ -> new TreeSet<>());
      type.getDirectDependenciesFromSelf().forEach(it -> used.add(fileOf(it.getTargetClass())));
      used.remove(fileOf(type));
    }
    assertThat(uses.keySet()).containsAll(OptionalFeaturesTest.LISTS);
    for (String list : OptionalFeaturesTest.LISTS) {
      assertThat(pathsFrom(list, uses).get(list)).as("a circle through %s", list).isNull();
    }
  }

  /** Returns the top-level class, so that the classes of one file count as one. */
  private static String fileOf(JavaClass type) {
    return type.getBaseComponentType().getName().split("\\$", 2)[0];
  }

  /** Returns a shortest path to each file that {@code start} uses, directly or not. */
  private static Map<String, String> pathsFrom(String start, Map<String, Set<String>> uses) {
    Map<String, String> paths = new HashMap<>();
    var open = new ArrayDeque<>(List.of(start));
    while (!open.isEmpty()) {
      String file = open.remove();
      for (String next : uses.getOrDefault(file, Set.of())) {
        if (paths.putIfAbsent(next, paths.getOrDefault(file, start) + " -> " + next) == null) {
          open.add(next);
        }
      }
    }
    return paths;
  }

  private FeatureListsTest() {}
}
