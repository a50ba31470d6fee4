package dev.starling.speaker.app;

import dev.starling.speaker.feature.SpeakerFeature;
import dev.starling.speaker.feature.balance.BalanceInSpeaker;
import dev.starling.speaker.feature.gateway.GatewayInSpeaker;
import dev.starling.speaker.feature.marks.MarksInSpeaker;
import dev.starling.speaker.feature.provider.ProviderInSpeaker;
import dev.starling.speaker.feature.serviceroute.ServiceRouteInSpeaker;
import dev.starling.speaker.feature.spread.SpreadInSpeaker;
import java.util.List;

/** The one list of the optional features in the daemon. */
public final class SpeakerFeatures {
  /** In the order in which their edges start and stop. */
  public static final List<SpeakerFeature> ALL =
      List.of(
          new BalanceInSpeaker(),
          new ProviderInSpeaker(),
          new ServiceRouteInSpeaker(),
          new GatewayInSpeaker(),
          new MarksInSpeaker(),
          new SpreadInSpeaker());

  private SpeakerFeatures() {}
}
