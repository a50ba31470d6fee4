package dev.starling.speaker.feature.serviceroute;

import dev.starling.speaker.announce.address.AddressFollower;
import dev.starling.speaker.feature.SpeakerFeature;

/** Adds to the daemon a service's {@code routes}, which its owner keeps in the kernel. */
public final class ServiceRouteInSpeaker implements SpeakerFeature {
  @Override
  public AddressFollower followAddresses(AddressFollower.Context thread) {
    return new HostRoutes(thread);
  }
}
