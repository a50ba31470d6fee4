/**
 * The list of the optional features. The packages below have the status, and what is made of it.
 */
@NullMarked
package dev.starling.status;

import org.jspecify.annotations.NullMarked;
