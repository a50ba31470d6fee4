/** Runs the allocator against the API server: its watches, its thread and its requests. */
@NullMarked
package dev.starling.kube.assign;

import org.jspecify.annotations.NullMarked;
