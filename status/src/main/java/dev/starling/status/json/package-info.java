/** Maps records to JSON and back. */
@NullMarked
package dev.starling.status.json;

import org.jspecify.annotations.NullMarked;
