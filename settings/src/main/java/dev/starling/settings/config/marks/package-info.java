/**
 * The settings {@code kubernetes.deadNodes*}, by which the speakers mark the Pods of a dead node as
 * not ready.
 */
@NullMarked
package dev.starling.settings.config.marks;

import org.jspecify.annotations.NullMarked;
