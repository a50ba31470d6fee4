package dev.starling.histories.seeds;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** Runs a test with a {@code long} parameter once for each of its {@link Seeds}. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "-Dseed={0}")
@ArgumentsSource(Seeded.Provider.class)
public @interface Seeded {
  /** How many seeds {@code bin/test --simulations} runs. */
  int value();

  /** Passes the seeds to JUnit. */
  final class Provider extends AnnotationBasedArgumentsProvider<Seeded> {
    @Override
    protected Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context, Seeded seeded) {
      return LongStream.of(Seeds.of(seeded.value())).mapToObj(Arguments::of);
    }
  }
}
