/** {@code bin/lab --balance} and {@code bin/bench --balance}: one IP that four hosts serve. */
@Internal
@NullMarked
package dev.starling.chaos.balance;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
