package dev.starling.chaos;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/**
 * Each {@link Test} of the class continues the one before it by {@link Order}. A case that is
 * selected alone first runs the earlier ones, as part of itself. Those tagged {@code long} are left
 * out, so no case may depend on one.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(Steps.CatchUp.class)
public @interface Steps {
  /** Runs the earlier steps that the selection lacks. */
  final class CatchUp implements BeforeTestExecutionCallback {
    private final Set<Method> begun = new HashSet<>();

    @Override
    public void beforeTestExecution(ExtensionContext context) {
      Method selected = context.getRequiredTestMethod();
      begun.add(selected);
      var earlier =
          AnnotationSupport.findAnnotatedMethods(
                  context.getRequiredTestClass(), Test.class, HierarchyTraversalMode.TOP_DOWN)
              .stream()
              .filter(step -> order(step) < order(selected) && !isLong(step))
              .sorted(Comparator.comparingInt(CatchUp::order))
              .toList();
      for (Method step : earlier) {
        if (begun.add(step)) {
          System.out.println("earlier step: " + step.getName());
          context.getExecutableInvoker().invoke(step, context.getRequiredTestInstance());
        }
      }
    }

    private static int order(Method step) {
      return AnnotationSupport.findAnnotation(step, Order.class)
          .orElseThrow(() -> new IllegalStateException(step.getName() + " lacks @Order"))
          .value();
    }

    private static boolean isLong(Method step) {
      return AnnotationSupport.findRepeatableAnnotations(step, Tag.class).stream()
          .anyMatch(tag -> tag.value().equals("long"));
    }
  }
}
