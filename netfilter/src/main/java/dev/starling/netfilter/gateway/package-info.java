/**
 * The routing rules, routes and packet marks that send a service's replies to its {@code gateway}.
 */
@NullMarked
package dev.starling.netfilter.gateway;

import org.jspecify.annotations.NullMarked;
