package dev.starling.chaos.bgp.bench;

import java.util.Locale;

/** A row of the benchmark's table. */
enum Row {
  PREFIX("IP known, to route at the router", "ms", "100"),
  PREFIXES("the same for 1,000 IPs", "ms", "400"),
  BFD("gap after a power cut, BFD 3 x 50 ms", "ms", "200"),
  FAST("gap after a power cut, fast withdrawal", "ms", "350"),
  HOLD("gap after a power cut, hold timer of 9 s alone", "ms", ""),
  FREEZE("speaker frozen, to route gone", "ms", "3700"),
  DRAIN("lost by a drain", "datagrams", "0"),
  CHECK("lost by a failed check", "datagrams", "0"),
  MEMORY("memory that BGP adds to a node", "MiB", "40");

  final String title;
  final String unit;
  final String target;

  Row(String title, String unit, String target) {
    this.title = title;
    this.unit = unit;
    this.target = target;
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
