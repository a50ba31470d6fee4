/**
 * The settings {@code balance} of a service and {@code kubernetes.balance}, which divide the flows
 * of one IP among all healthy nodes.
 */
@NullMarked
package dev.starling.settings.config.balance;

import org.jspecify.annotations.NullMarked;
