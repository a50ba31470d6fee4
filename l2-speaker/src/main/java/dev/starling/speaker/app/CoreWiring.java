package dev.starling.speaker.app;

import dev.starling.core.Event;
import dev.starling.core.Speaker;
import dev.starling.membership.Membership;
import dev.starling.membership.Observers;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.loop.EventQueue;

/** Gives the core the settings that are no part of a plan. */
final class CoreWiring {
  private CoreWiring() {}

  /** Creates the core, with the settings that only a restart can change. */
  static Speaker create(SpeakerSettings config, Membership membership) {
    return new Speaker(
        membership.self(),
        config.node(),
        new Speaker.Patience(config.settle().toNanos(), config.detection().viewTimeout().toNanos()),
        new Observers(config.detection().observers()),
        membership.self().incarnation(),
        System.nanoTime());
  }

  /** Posts the other settings, at the start and after each reload. */
  static void configure(SpeakerSettings config, EventQueue queue) {
    queue.post(new Event.RestartConfigured(config.restartGrace().toNanos()));
    queue.post(new Event.StallConfigured(config.detection().stallGrace().toNanos()));
    config.detection().shortTimers().map(Event.ShortTimersConfigured::new).ifPresent(queue::post);
    queue.post(new Event.DampingConfigured(config.failbackDamping()));
  }
}
