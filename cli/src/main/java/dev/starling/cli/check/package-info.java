/** {@code starling check}, with its warnings and summaries. */
@NullMarked
package dev.starling.cli.check;

import org.jspecify.annotations.NullMarked;
