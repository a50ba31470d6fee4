/** The packages for plain hosts, and their release. */
@NullMarked
package dev.starling.chaos.hosts;

import org.jspecify.annotations.NullMarked;
