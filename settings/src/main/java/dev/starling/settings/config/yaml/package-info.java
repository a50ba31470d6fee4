/** The YAML tree of a settings file, and the faults that point into it. */
@NullMarked
package dev.starling.settings.config.yaml;

import org.jspecify.annotations.NullMarked;
