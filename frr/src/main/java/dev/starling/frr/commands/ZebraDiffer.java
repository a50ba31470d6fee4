package dev.starling.frr.commands;

import dev.starling.frr.model.Needs;
import dev.starling.frr.model.Routing;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The configuration of zebra, which must let bgpd reach a peer by the default route. */
public final class ZebraDiffer implements Differ {
  private boolean done;

  /** From FRR 10 on this is the default, and only mgmtd takes the commands. */
  public ZebraDiffer(String version) {
    done = !Needs.isBefore10(version);
  }

  @Override
  public List<Step> next(Routing desired, Predicate<Step> allowed) {
    List<String> commands = List.of("ip nht resolve-via-default", "ipv6 nht resolve-via-default");
    return Stream.of(new Step(List.of(), commands, List.of(), () -> done = true))
        .filter(step -> !done && allowed.test(step))
        .toList();
  }

  @Override
  public List<String> omissions() {
    return List.of();
  }
}
