package dev.starling.settings.config;

import dev.starling.core.announce.address.AddressMode;

/**
 * Reads one feature's keys in the services of one file. Each service passes through the three
 * methods in their order. A reader lasts for the file, so it can enforce a limit on all services.
 */
public interface ServiceFeatureReader {
  /**
   * Reads what changes the defaults of shared keys, such as {@code address} or {@code connections},
   * and tells the draft. The shared keys are read next.
   */
  default void prepare(ServiceDraft service) {}

  /** Reads its other keys, and adds their record to the draft. */
  default void read(ServiceDraft service, AddressMode address) {}

  /** Notes a fault for each setting of the finished service that conflicts with the feature. */
  default void check(Section section, ServiceSettings service) {}
}
