package dev.starling.settings.host;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.election.ServiceIp;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Words the findings about addresses, and merges those that differ only in the IP. */
public final class AddressFindings {
  private static final int NAMED_MAX = 3;
  private static final String SYSCTLS =
      "Set net.ipv4.conf.all.arp_ignore=1 and net.ipv4.conf.all.arp_announce=2, and no larger"
          + " value on a link.";

  /** On a running master of keepalived, the address on the card is the one that clients use. */
  public static final String ON_CARD_REMEDY =
      "If keepalived or another program serves the IP, leave the address, and stop that program"
          + " once a speaker owns the IP; see docs/guides/keepalived.md#switch-over. If it is this"
          + " host's own address, give the service another IP. Remove only a leftover address.";

  /** The message has the IPs between {@code before} and {@code after}. */
  public record Kind(ProblemCode cause, String before, String after, String remedy) {
    /** Returns the same finding for an IP with {@code address: link}. */
    public Kind forCard() {
      return equals(NO_IPV6)
          ? this
          : new Kind(cause, before, after.replaceFirst("^ (on|off) lo", " $1 the card"), remedy);
    }
  }

  public static final Kind DENIED =
      new Kind(
          ProblemCode.ADDRESS_DENIED,
          "The speaker cannot put ",
          " on lo, because it lacks CAP_NET_ADMIN.",
          "Give the speaker that capability and restart it, or set address: none.");
  public static final Kind NO_IPV6 =
      new Kind(
          ProblemCode.ADDRESS_FAILED,
          "The speaker cannot put ",
          " on lo, because IPv6 is disabled there.",
          "Enable IPv6, at least with net.ipv6.conf.lo.disable_ipv6=0.");
  static final Kind MISSING =
      new Kind(
          ProblemCode.ADDRESS_MISSING,
          "No link of this host has ",
          ", so the kernel drops its packets unless nftables takes them.",
          "Set address: owner for the service, or put the IP on lo. Ignore this if the host"
              + " redirects the packets.");
  static final Kind MISSING_ROUTED =
      new Kind(
          MISSING.cause,
          "Routers send the traffic for ",
          " to this host, which has no such address and drops it or sends it back.",
          "Set address: healthy for the service, or put the IP on lo. Ignore this if the host"
              + " redirects the packets.");
  static final Kind MISSING_ROUTED_TO_OWNER =
      new Kind(MISSING.cause, MISSING_ROUTED.before, MISSING_ROUTED.after, MISSING.remedy);
  static final Kind GATEWAY =
      new Kind(
          ProblemCode.ADDRESS_IS_GATEWAY,
          "This host's default gateway is a service IP: ",
          ". Its owner takes the router's traffic from the whole segment.",
          "Give the service an unused IP. Ignore this if the speakers' hosts are the routers.");

  private final Map<Kind, SortedSet<ServiceIp>> found = new LinkedHashMap<>();

  public static Kind failed(String error) {
    return new Kind(
        ProblemCode.ADDRESS_FAILED,
        "The speaker cannot manage ",
        " on lo: " + error + ".",
        "Check that the speaker may use netlink and read /proc/sys/net, and that the host's"
            + " security policy lets it change addresses.");
  }

  public static Kind unsafe(String setting) {
    return new Kind(
        ProblemCode.ADDRESS_UNSAFE,
        "The speaker keeps ",
        " off lo, because " + setting + " and the kernel would use ARP for it.",
        SYSCTLS);
  }

  static Kind permanent(String link) {
    return new Kind(
        ProblemCode.ADDRESS_PERMANENT,
        "The host's own configuration has ",
        " on " + link + ". The speaker leaves it there, so this host always reaches itself.",
        "Remove the address from the host and its network configuration, or set address: none.");
  }

  static Kind onCard(String link) {
    return new Kind(
        ProblemCode.ADDRESS_ON_CARD,
        link + " has ",
        ", so the kernel answers for it even while another node owns it.",
        ON_CARD_REMEDY);
  }

  static Kind onVrf(String vrf) {
    return new Kind(
        ProblemCode.ADDRESS_ON_VRF,
        "The VRF device " + vrf + " has ",
        ", so the kernel answers for it even while another node owns it.",
        "Move the address to a dummy interface in that VRF.");
  }

  static Kind answered(String setting) {
    return new Kind(
        ProblemCode.ADDRESS_ANSWERED,
        "The kernel uses ARP for ",
        " even while another node owns it, because " + setting + ".",
        SYSCTLS);
  }

  static Kind otherLink(String link) {
    return new Kind(
        ProblemCode.ADDRESS_OTHER_LINK,
        "Clients ask for ",
        " on " + link + ", which has the subnet, but the speaker answers on another link.",
        "Add " + link + " to the service's interfaces.");
  }

  void clear() {
    found.clear();
  }

  public void add(Kind kind, ServiceIp ip) {
    found.computeIfAbsent(kind, _ -> new TreeSet<>()).add(ip);
  }

  /** Passes on each problem with all of its IPs. */
  public void forEach(BiConsumer<Problem, Collection<ServiceIp>> taker) {
    found.forEach((kind, ips) -> taker.accept(problem(kind, ips), ips));
  }

  public List<Problem> problems() {
    return found.entrySet().stream().map(each -> problem(each.getKey(), each.getValue())).toList();
  }

  private static Problem problem(Kind kind, SortedSet<ServiceIp> ips) {
    String named = String.join(", ", ips.stream().limit(NAMED_MAX).map(ServiceIp::text).toList());
    String more = ips.size() > NAMED_MAX ? " and " + (ips.size() - NAMED_MAX) + " more" : "";
    return kind.cause.of(kind.before + named + more + kind.after, kind.remedy);
  }
}
