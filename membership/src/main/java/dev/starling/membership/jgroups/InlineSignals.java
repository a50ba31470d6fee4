package dev.starling.membership.jgroups;

import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.util.MaxOneThreadPerSender;

/**
 * Handles on the receiving thread what waits for nothing: the detector's signals, hellos, discovery
 * and acknowledgements. A pool that is busy cannot hold them up then. Nor can they have threads
 * made: the receiver waits until each new one has run, which takes long where processors are short.
 * All else goes to the pool as usual, but for what comes from a speaker under a wrong name.
 */
final class InlineSignals extends MaxOneThreadPerSender {
  private final Predicate<Address> misnamed;

  InlineSignals(Predicate<Address> misnamed) {
    this.misnamed = misnamed;
  }

  @Override
  public boolean process(Message message, boolean outOfBand) {
    Address source = message.getSrc();
    if (source != null && misnamed.test(source)) {
      return true;
    }
    if (!waitsForNothing(message)) {
      return super.process(message, outOfBand);
    }
    tp.passMessageUp(message, true, message.getDest() == null, true);
    return true;
  }

  /* Data of the reliable protocols may bring views with it, and those wait for answers. */
  private static boolean waitsForNothing(Message message) {
    return message.getHeader(WireIds.DETECTOR) != null
        || message.getHeader(WireIds.HELLO) != null
        || message.getHeader(WireIds.DISCOVERY) != null
        || Retransmission.isControl(message);
  }
}
