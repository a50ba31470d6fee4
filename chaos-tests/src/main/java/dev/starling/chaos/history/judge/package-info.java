/**
 * Rules that judge a history only by what clients and operators can see. Pure, and written from the
 * manual: no code is shared with the speaker.
 */
@org.jspecify.annotations.NullMarked
package dev.starling.chaos.history.judge;
