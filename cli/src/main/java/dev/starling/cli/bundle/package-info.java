/** The command {@code starling bundle}, and what the plugin shares with it. */
@NullMarked
package dev.starling.cli.bundle;

import org.jspecify.annotations.NullMarked;
