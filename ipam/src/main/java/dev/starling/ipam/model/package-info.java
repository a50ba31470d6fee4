/** Services, pools and findings, as the allocator needs them. */
@Internal
@NullMarked
package dev.starling.ipam.model;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
