package dev.starling.settings;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.plan.FilePlan;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Configurations for tests. */
public final class Configs {
  /** Node n1 of three, and one service of both families on eth0. */
  public static final String THREE =
      """
      node: n1
      bind: 192.0.2.1
      peers:
        - {name: n2, address: 192.0.2.2}
        - {name: n3, address: 192.0.2.3}
      keyFile: key
      services:
        - name: web
          ips: ["192.0.2.80", "2001:db8::80"]
          interfaces: [eth0]
      """;

  private Configs() {}

  /** Returns what the core asks of the links for a settings file. */
  public static Effect.ConfigureLinks links(String text) {
    Event.PlanChanged change = FilePlan.of(extended(text), Peering.NONE);
    return new Effect.ConfigureLinks(change.plan(), change.linkPolicy());
  }

  /** Returns the link policy of node n1 in a Kubernetes cluster. */
  public static LinkPolicy clusterPolicy(String... excluded) {
    var anyLink = new LinkPolicy.AllExcept(List.of(excluded));
    InetAddress bind = InetAddress.ofLiteral("192.0.2.1");
    return new LinkPolicy("n1", bind, anyLink, List.of(), Set.of(), true);
  }

  /** All settings of a good file. */
  public static SpeakerSettings extended(String text) {
    var reading =
        ConfigFile.read(text.getBytes(StandardCharsets.UTF_8), Surroundings.named("host"));
    return Objects.requireNonNull(reading.config(), () -> reading.faults().toString());
  }
}
