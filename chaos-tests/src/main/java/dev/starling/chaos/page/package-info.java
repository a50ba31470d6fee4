/** The status page of a lab: its address on the host, and the load of open pages. */
@NullMarked
package dev.starling.chaos.page;

import org.jspecify.annotations.NullMarked;
