/**
 * Writes to the API server: status objects and Events that name each Service's owner, and the
 * rotated key. {@code write.rules} decides each write. This package performs them, one at a time on
 * a background thread, and interprets the responses.
 */
@NullMarked
package dev.starling.kube.write;

import org.jspecify.annotations.NullMarked;
