package dev.starling.speaker.announce.address;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.core.Effect.SetAddresses;
import dev.starling.core.step.problems.Problem;
import dev.starling.settings.config.SpeakerSettings;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Something in the kernel that comes and goes with the service addresses, such as a route that has
 * one of them as its source. The {@link AddressWorker} keeps it on its own thread, so that it is in
 * place before the core hears that an address is set. That thread makes each call, unless the
 * method says otherwise.
 */
public interface AddressFollower {
  /**
   * What the worker offers.
   *
   * @param joined whether the speaker has joined its group. Until then nothing may change, because
   *     another speaker may still run on this host.
   * @param wake asks for a call of {@link #maintain}, from any thread
   */
  record Context(HostNetwork host, BooleanSupplier joined, Runnable wake) {}

  /** Hears of a request on the loop's thread, before the loop can start {@code onClaim}. */
  void expect(SetAddresses request);

  /** Stores a request for {@link #reconcile}, before the request's addresses are added. */
  void take(SetAddresses request, long madeNanos);

  /** Brings the kernel in line with the last request, whose addresses the host now has. */
  void reconcile();

  /** Waits briefly for the expected requests, on the thread that then runs {@code onClaim}. */
  void await();

  /** Does the background work of each turn. It is never called on Kubernetes. */
  void maintain(BooleanSupplier settled);

  /** Whether {@link #maintain} has work that becomes due without an event, and must be polled. */
  boolean hasTimedWork(long nowNanos);

  /** Has {@link #close} leave what the next speaker takes over. For any thread. */
  void expectRestart(SpeakerSettings config);

  /** Removes the changes, before the addresses go. */
  void close();

  /** Returns the feature's fields of the node's status. For any thread. */
  Record statusFields();

  /** Returns what is wrong. For any thread. */
  List<Problem> problems();
}
