package dev.starling.chaos;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Classes with the same name here run in one JVM, where each {@link ChaosCase} takes over the
 * steady lab of the one before. They need the same network. A reload gives the speakers the
 * settings of the next class.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface SharedLab {
  String value();
}
