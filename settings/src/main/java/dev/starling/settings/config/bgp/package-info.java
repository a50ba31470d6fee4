/** The settings of BGP and BFD: the section {@code bgp}, and how a service is announced. */
@NullMarked
package dev.starling.settings.config.bgp;

import org.jspecify.annotations.NullMarked;
