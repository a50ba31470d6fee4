package dev.starling.ipam.syntax;

/** The result of parsing an address range. */
public sealed interface RangeText permits AddressRange, RangeText.Refused {
  record Refused(FaultReason reason) implements RangeText {}
}
