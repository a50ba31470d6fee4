/**
 * Remembers who has served each IP, and for which nodes this speaker leaves IPs free. The election
 * itself has no memory, and would move IPs after each short disturbance.
 *
 * <p>Any part may read that memory, but only {@code Tenures} writes it, from {@code Evidence}.
 * Pure.
 */
@NullMarked
package dev.starling.core.ownership.ledger;

import org.jspecify.annotations.NullMarked;
