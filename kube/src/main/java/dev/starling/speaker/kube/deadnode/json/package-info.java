/** The JSON that marking reads and writes. Pure. */
@Internal
@NullMarked
package dev.starling.speaker.kube.deadnode.json;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
