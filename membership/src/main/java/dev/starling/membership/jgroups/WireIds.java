package dev.starling.membership.jgroups;

import org.jgroups.Global;
import org.jgroups.conf.ClassConfigurator;

/**
 * The numbers of our protocols and headers in JGroups' messages. They are part of the wire format.
 * JGroups leaves protocols from 512 and headers from 1024 on to its users.
 */
final class WireIds {
  static final short TRANSPORT = 1701;
  static final short DISCOVERY = 1702;
  static final short HEALING = 1703;
  static final short DETECTOR = 1704;

  /** A second header of the healing protocol: messages carry one header for each number. */
  static final short HELLO = 1705;

  static final short SIGNAL_HEADER = 1711;
  static final short HELLO_HEADER = 1712;

  /** The classes that a message may name by a number; a resource. */
  static final String MAGIC_NUMBERS = "dev/starling/membership/jgroups/magic-numbers.xml";

  /** The numbers of those of JGroups' protocols that are in the stack; a resource. */
  static final String PROTOCOL_IDS = "dev/starling/membership/jgroups/protocol-ids.xml";

  private WireIds() {}

  /**
   * Has JGroups read our lists of numbers. To be called before any use of JGroups, which else reads
   * its own and loads every protocol that it has, 3 MB of them. Loads nothing of JGroups itself.
   */
  static void chooseLists() {
    System.setProperty(Global.MAGIC_NUMBER_FILE, MAGIC_NUMBERS);
    System.setProperty(Global.PROTOCOL_ID_FILE, PROTOCOL_IDS);
    // Java's serialization reads no object from the wire.
    System.setProperty(Global.DESERIALIZATION_FILTER, "!*");
  }

  /** Tells JGroups the headers' classes; a second call does nothing. */
  static void register() {
    ClassConfigurator.addIfAbsent(SIGNAL_HEADER, SignalHeader.class);
    ClassConfigurator.addIfAbsent(HELLO_HEADER, HelloHeader.class);
  }
}
