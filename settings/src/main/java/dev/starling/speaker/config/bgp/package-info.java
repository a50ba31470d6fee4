/** The settings of BGP and BFD: the section {@code bgp}, and how a service is announced. */
@Internal
@NullMarked
package dev.starling.speaker.config.bgp;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
