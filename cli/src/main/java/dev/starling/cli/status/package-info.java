/** The tables, the filters, the verdict and the watch of {@code starling status}. */
@NullMarked
package dev.starling.cli.status;

import org.jspecify.annotations.NullMarked;
