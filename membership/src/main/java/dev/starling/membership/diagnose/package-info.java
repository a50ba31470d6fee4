/**
 * Works out why a peer is not in the group, and says so in sentences. Pure. Nothing here feeds a
 * decision, because much of the evidence is not authenticated.
 */
@Internal
@NullMarked
package dev.starling.membership.diagnose;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
