package dev.starling.membership.jgroups.peers;

import dev.starling.membership.jgroups.HelloHeader;
import org.jgroups.PhysicalAddress;
import org.jgroups.ViewId;

/** What is known of a speaker in another view. Not thread-safe. */
public final class OutsiderState {
  /** How old an echo may be that proves a path. */
  private static final long PROOF_NANOS = 1_500_000_000;

  public ViewId view;
  public long viewSinceNanos;
  public PhysicalAddress address;
  public long number;
  public long heardNanos;
  public boolean replied;
  public long repliedNanos;
  private boolean proven;
  private long provenNanos;

  /** One that has said {@code hello} for the first time. */
  public OutsiderState(HelloHeader.Hello hello, long now) {
    view = hello.view();
    viewSinceNanos = now;
    address = hello.address();
    heardNanos = now;
  }

  /**
   * It says hello.
   *
   * @param ownNumber what a hello of ours would have as its number now
   */
  public void heard(HelloHeader.Hello hello, long now, long ownNumber) {
    if (!hello.view().equals(view)) {
      view = hello.view();
      viewSinceNanos = now;
    }
    address = hello.address();
    number = hello.number();
    heardNanos = now;
    // The number is our own clock at the time of the hello that is echoed.
    long age = ownNumber - hello.echo();
    if (hello.echoes() && age >= 0 && age <= PROOF_NANOS) {
      proven = true;
      provenNanos = now;
    }
  }

  /** Whether it has echoed a hello of ours lately. */
  public boolean isProven(long now) {
    return proven && now - provenNanos <= PROOF_NANOS;
  }

  /** Whether it has said nothing for so long that it may be forgotten. */
  public boolean isOld(long now) {
    return now - heardNanos > PROOF_NANOS;
  }
}
