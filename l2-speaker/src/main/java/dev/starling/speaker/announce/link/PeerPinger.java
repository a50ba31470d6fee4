package dev.starling.speaker.announce.link;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.membership.HostProber;
import dev.starling.membership.MemberId;
import dev.starling.settings.config.SpeakerSettings;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Executes {@link Effect.PingHost} on the loop's thread. Each request first collects the replies to
 * earlier ones, so nothing waits.
 */
public final class PeerPinger implements Consumer<Effect.PingHost> {
  private final HostProber.Opener opener;
  private final Supplier<SpeakerSettings> settings;
  private final Consumer<Event> core;
  private Optional<HostProber> prober = Optional.empty();

  public PeerPinger(
      HostProber.Opener opener, Supplier<SpeakerSettings> settings, Consumer<Event> core) {
    this.opener = opener;
    this.settings = settings;
    this.core = core;
  }

  @Override
  public void accept(Effect.PingHost request) {
    prober = prober.or(opener::open);
    prober.ifPresent(open -> ping(open, request.node()));
  }

  private void ping(HostProber open, String node) {
    Set<Long> replies = new HashSet<>();
    open.read(replies::add);
    for (SpeakerSettings.Peer peer : settings.get().peers()) {
      long number = MemberId.hash(peer.name());
      if (replies.contains(number)) {
        core.accept(new Event.HostAnswered(peer.name()));
      }
      if (peer.name().equals(node)) {
        open.send(peer.address().getAddress(), number);
      }
    }
  }
}
