/**
 * Remembers who has served each IP, and for which nodes this speaker leaves IPs free. Any part may
 * read that, but only {@code Tenures} writes it, from {@code Evidence}. Pure.
 */
@NullMarked
package dev.starling.core.ownership.ledger;

import org.jspecify.annotations.NullMarked;
