package dev.starling.core.announce.address;

import dev.starling.election.ServiceIp;
import java.util.Set;

/**
 * Where an IP with {@code address: link} belongs.
 *
 * @param links the link names of the IP
 * @param bind the address whose link serves an IP that names none
 */
public record CardAddress(int prefixLength, Set<String> links, ServiceIp bind) {}
