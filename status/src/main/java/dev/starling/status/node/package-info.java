/**
 * The status of one speaker, as {@code /status} serves it. Each component is a JSON field, so its
 * name and meaning are stable: add components, and rename none. Words are strings, because a client
 * prints those of a newer speaker too. Times are in ISO 8601.
 */
@NullMarked
package dev.starling.status.node;

import org.jspecify.annotations.NullMarked;
