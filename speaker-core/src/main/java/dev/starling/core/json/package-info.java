/**
 * Reads JSON into records, and reads and writes it as plain Java values. No decision of the core
 * uses it. It is in this module because {@code status} and {@code kube} both need it, and neither
 * depends on the other. Pure.
 */
@NullMarked
package dev.starling.core.json;

import org.jspecify.annotations.NullMarked;
