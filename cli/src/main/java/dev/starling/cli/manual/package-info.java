/** Generates the manual page and the shell completion from the command model. */
@NullMarked
package dev.starling.cli.manual;

import org.jspecify.annotations.NullMarked;
