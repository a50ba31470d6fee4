/**
 * Keeps a service from having two primaries. Each speaker declares the IPs for which its host may
 * be the primary, and a winner claims an IP only when no other host can be.
 */
@NullMarked
package dev.starling.core.absence.primary;

import org.jspecify.annotations.NullMarked;
