/** {@code bin/lab --balance} and {@code bin/bench --balance}: one IP that four hosts serve. */
@NullMarked
package dev.starling.chaos.balance;

import org.jspecify.annotations.NullMarked;
