/** Reads and writes the JSON of the allocator's objects. */
@NullMarked
package dev.starling.kube.assign.json;

import org.jspecify.annotations.NullMarked;
