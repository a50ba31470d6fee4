/** Maps records to JSON and back. */
@NullMarked
package dev.starling.speaker.status.json;

import org.jspecify.annotations.NullMarked;
