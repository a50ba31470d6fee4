package dev.starling.chaos.guest;

/**
 * The guest's cards port0 and port1, and the switch that they are plugged into. That switch is a
 * namespace of the guest, so the host needs neither VLANs nor bonds. It passes untagged frames to
 * the lab's first network, and VLAN 10 to the second.
 */
final class Rack {
  private static final String LACP = "802.3ad lacp_rate fast";

  private final Guest guest;

  Rack(Guest guest) {
    this.guest = guest;
    guest.ip(
        """
        link set lo up
        netns add rack
        link set eth0 netns rack
        link set eth1 netns rack
        """);
    onSwitch(
        """
        ip link add switch up type bridge vlan_filtering 1 mcast_snooping 0
        ip link set eth0 master switch up
        ip link set eth1 master switch up
        bridge vlan del dev eth1 vid 1
        bridge vlan add dev eth1 vid 10 pvid untagged
        """);
  }

  /** Replaces all cards by bond0 with these options, still without an address. */
  void bond(String mode) {
    newCards(mode);
    onSwitch(trunk("cable0") + trunk("cable1"));
  }

  /** The same with LACP, whose partner is a second bond. */
  void lacp() {
    newCards(LACP);
    onSwitch(
        """
        ip link add lag group 1 type bond miimon 100 mode %s
        ip link set cable0 master lag
        ip link set cable1 master lag
        """
                .formatted(LACP)
            + trunk("lag"));
  }

  /* Whatever a case adds is in the link group 1. */
  private void newCards(String mode) {
    guest.sh("ip link del group 1 || true; ip -n rack link del group 1 || true");
    guest.ip(
        """
        link add port0 group 1 address 02:77:00:00:01:01 type veth peer name cable0 netns rack
        link add port1 group 1 address 02:77:00:00:01:00 type veth peer name cable1 netns rack
        link add bond0 group 1 type bond miimon 100 mode %s
        link set port0 master bond0
        link set port1 master bond0
        link set bond0 up
        """
            .formatted(mode));
  }

  private static String trunk(String port) {
    return "ip link set %1$s master switch up; bridge vlan add dev %1$s vid 10;".formatted(port);
  }

  /** Gives {@code link} the guest's addresses, and the VLAN. */
  void address(String link) {
    guest.ip(
        """
        address add 10.77.0.1/16 dev %1$s
        address add fd77::1:1/64 dev %1$s nodad
        """
            .formatted(link));
    vlan("link " + link);
  }

  void vlan(String options) {
    guest.ip(
        """
        link add vlan10 %s up type vlan id 10
        address add 10.78.0.1/16 dev vlan10
        address add fd78::1:1/64 dev vlan10 nodad
        """
            .formatted(options));
  }

  void cable(int port, boolean plugged) {
    guest.sh("ip -n rack link set cable" + port + (plugged ? " up" : " down"));
  }

  void onSwitch(String script) {
    guest.sh("ip netns exec rack sh -e <<END\n" + script + "\nEND");
  }
}
