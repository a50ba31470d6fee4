/** How the network learns of an owner: by ARP and NDP, by BGP, or through a provider. Pure. */
@NullMarked
package dev.starling.core.announce;

import org.jspecify.annotations.NullMarked;
