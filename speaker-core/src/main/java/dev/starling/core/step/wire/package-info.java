/** The protocol of a release, and the fields that extend a description on the wire. Pure. */
@NullMarked
package dev.starling.core.step.wire;

import org.jspecify.annotations.NullMarked;
