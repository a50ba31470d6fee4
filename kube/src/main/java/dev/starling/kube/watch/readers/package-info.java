/**
 * Reads each watched kind into its record of {@code kube.model}, and drops the fields that no
 * speaker uses. A field of an unexpected type reads as missing. Pure: the caller supplies the
 * parser.
 */
@NullMarked
package dev.starling.kube.watch.readers;

import org.jspecify.annotations.NullMarked;
