package dev.starling.chaos.bgp;

import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.netns.Plan;
import java.util.List;
import java.util.stream.Collectors;

/** How the router learns of a dead node, with the settings of both sides for that. */
public enum Detection {
  BFD("BFD at 3 x 50 ms"),
  FAST("fast withdrawal, without BFD"),
  HOLD("the hold timer of 9 s alone");

  private final String description;

  Detection(String description) {
    this.description = description;
  }

  /** Returns a phrase for the user. */
  public String description() {
    return description;
  }

  /** Returns the router's side. */
  public RouterSetup router(BgpLab lab) {
    return lab.sessions(neighbor -> this == BFD ? neighbor.with(Neighbor.Option.BFD) : neighbor);
  }

  /** Returns Starling's side: one service with {@code ips}, and a session for each family. */
  public String settings(List<String> ips) {
    String peers =
        ips.stream()
            .map(ip -> ip.contains(":") ? Plan.ipv6Of(BgpLab.ROUTER) : Plan.ipv4Of(BgpLab.ROUTER))
            .distinct()
            .map(
                router ->
                    "    - {address: \"%s\", as: %s%s}\n"
                        .formatted(router, BgpLab.ROUTER_AS, this == BFD ? ", bfd: fast" : ""))
            .collect(Collectors.joining());
    String more =
        switch (this) {
          case BFD ->
              "  bfdProfiles: [{name: fast, receiveInterval: 50ms, transmitInterval: 50ms}]\n";
          case FAST -> "  fastWithdrawal: true\n";
          case HOLD -> "";
        };
    return """
        bgp:
          localAs: %s
          peers:
        %s%sservices:
          - name: web
            ips: [%s]
            announce: [bgp]
            address: healthy
            checks: [{%s, onFailure: exclude}]
        """
        .formatted(
            BgpLab.NODE_AS,
            peers,
            more,
            ips.stream().map("\"%s\""::formatted).collect(Collectors.joining(", ")),
            StarlingSpeakers.CHECK);
  }
}
