/** The kubectl plugin: finds a speaker in a cluster, and runs commands against it. */
@NullMarked
package dev.starling.cli.kubectl;

import org.jspecify.annotations.NullMarked;
