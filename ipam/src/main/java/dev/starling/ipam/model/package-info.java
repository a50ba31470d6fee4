/** Services, pools and findings, as the allocator needs them. */
@NullMarked
package dev.starling.ipam.model;

import org.jspecify.annotations.NullMarked;
