/** The shares of balanced IPs: in the status, the reports, {@code simulate} and {@code why}. */
@NullMarked
package dev.starling.status.balance;

import org.jspecify.annotations.NullMarked;
