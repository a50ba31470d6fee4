/**
 * The edges of the services that have a primary: the term file, the echoes between hosts, the block
 * of their IPs, and the way to the fence command. {@link
 * dev.starling.speaker.apps.primary.PrimaryEdges} connects them to the core, and {@link
 * dev.starling.speaker.apps.primary.Abdication} uses them without one.
 */
@NullMarked
package dev.starling.speaker.apps.primary;

import org.jspecify.annotations.NullMarked;
