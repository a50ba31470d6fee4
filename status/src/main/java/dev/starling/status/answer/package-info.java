/**
 * The answers of {@code starling owns} and {@code starling status -o nagios}. A speaker makes them
 * for the launcher, which only relays them. The full client makes the same ones from the status if
 * the speaker does not.
 */
@NullMarked
package dev.starling.status.answer;

import org.jspecify.annotations.NullMarked;
