/** Address ranges and label selectors, as objects and the settings write them. Pure. */
@NullMarked
package dev.starling.ipam.syntax;

import org.jspecify.annotations.NullMarked;
