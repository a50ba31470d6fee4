/**
 * Reads and writes untyped JSON as plain Java values: maps, lists, strings, numbers and booleans.
 * The core does not use it. It is in this module because {@code status} and {@code kube} both need
 * it, and neither depends on the other. Pure.
 */
@NullMarked
package dev.starling.core.json;

import org.jspecify.annotations.NullMarked;
