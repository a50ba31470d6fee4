/**
 * Parses API responses into the model's records while streaming, so that unused fields are never
 * held, and encodes the cache files. A field of an unexpected type reads as missing. Pure: the
 * caller supplies the parser.
 */
@NullMarked
package dev.starling.kube.inputs;

import org.jspecify.annotations.NullMarked;
