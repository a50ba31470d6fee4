/**
 * Compares the service lists of the members' settings files, so that no IP is given to a node whose
 * own file does not let it answer (docs/explanation/design-hosts.md). Pure.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.servicelist;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
