/** The formats of the cache files. Pure. */
@NullMarked
package dev.starling.kube.watch.cache.codec;

import org.jspecify.annotations.NullMarked;
