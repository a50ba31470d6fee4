package dev.starling.chaos.bgp.bench;

import dev.starling.chaos.bgp.BgpLab;
import dev.starling.chaos.bgp.Detection;
import dev.starling.chaos.bgp.Speakers;
import java.util.List;
import java.util.Optional;

/** A product in the benchmark. It runs in one lab at a time. */
interface Contender {
  String name();

  /** Returns why the product cannot do a row; empty if it can. */
  Optional<String> lacks(Row row);

  /** Starts speakers that announce {@link BgpLab#IPV4} from all nodes, and end with the lab. */
  Speakers start(BgpLab lab, Detection detection);

  /** Starts the speakers without BGP. Returns false if the product has no such mode to compare. */
  boolean startWithoutBgp(BgpLab lab);

  /** Makes n1 announce further IPs, and returns the moment when its speaker knew of them. */
  long announce(List<String> ips);

  /** Takes the further IPs away. */
  void withdraw();
}
