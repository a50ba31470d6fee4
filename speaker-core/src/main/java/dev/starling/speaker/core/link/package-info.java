/** The links' addresses and settings, as the edges report them. Pure. */
@NullMarked
package dev.starling.speaker.core.link;

import org.jspecify.annotations.NullMarked;
