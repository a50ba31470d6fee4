package dev.starling.core.announce.provider;

import dev.starling.core.Effect;
import dev.starling.election.ServiceIp;

/** Run the command for an IP, and post {@link RouteCommandEnded}. */
public record RouteIp(ServiceIp ip, RouteCommand command, String reason)
    implements Effect.OfFeature {}
