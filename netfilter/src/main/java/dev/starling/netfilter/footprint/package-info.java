/** The one list of the changes that speakers make to a host, and their removal. */
@NullMarked
package dev.starling.netfilter.footprint;

import org.jspecify.annotations.NullMarked;
