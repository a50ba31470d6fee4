/** How a command finds a running speaker and asks it. */
@NullMarked
package dev.starling.cli.client;

import org.jspecify.annotations.NullMarked;
