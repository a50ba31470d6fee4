package dev.starling.speaker.report.overview.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.status.cluster.Failover;
import dev.starling.status.cluster.FailoverEvent;
import dev.starling.status.cluster.NodeReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gives tests of the parent package a peer's message. */
public final class OverviewMessages {
  private OverviewMessages() {}

  /** Checks that the history and the encoder take whatever is accepted, and returns its JSON. */
  public static NodeReport.@Nullable Stamped receive(byte[] payload) {
    OverviewMessage message = OverviewMessage.parse(payload);
    assertThat(message != null).isEqualTo(payload.length >= 10 && payload[0] == 'R');
    if (message == null) {
      return null;
    }
    assertThat(OverviewMessage.parse(message.encode())).isEqualTo(message);
    FailoverHistory history = new FailoverHistory(new MemberId(1, 1), "n1", new PacedOutbox());
    var peer = new MemberId(2, 1);
    history.viewInstalled(new View(new ViewId(peer, 1), List.of(peer), List.of()), 0);
    history.received(message, 1);
    history.compare(peer, message, 1);
    FailoverEvent.of(history.at(2))
        .forEach(
            event -> assertThat(event.services()).hasSizeLessThanOrEqualTo(Failover.SERVICES_MAX));
    assertThat(history.at(2)).hasSizeLessThanOrEqualTo(FailoverHistory.KEPT);
    return message.read(NodeReport.Stamped.class);
  }
}
