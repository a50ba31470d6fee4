package dev.starling.core.step.problems;

import dev.starling.membership.PeerProblem;
import java.util.List;

/**
 * The problems and findings that belong to no optional feature. The comments are the rows of the
 * manual.
 */
public enum ProblemCode implements ProblemKind {
  // Table: verdict
  /** No node announces a service IP. */
  IP_UNANNOUNCED(Topic.SPEAKER, Severity.CRITICAL),
  /** An IP is announced by a node that fails its checks, and no other node can serve it. */
  SERVICE_DOWN(Topic.SPEAKER, Severity.CRITICAL),
  /** The role checks of a service find no primary, or several. */
  NO_PRIMARY(Topic.SPEAKER, Severity.CRITICAL),
  SEVERAL_PRIMARIES(Topic.SPEAKER, Severity.CRITICAL),
  /** `starling pause` holds a service on this node, whatever its checks say. */
  SERVICE_PAUSED(Topic.SPEAKER, Severity.WARNING),
  /** The [disk for the state](../guides/drain.md#a-full-or-hung-disk) is full or hangs. */
  STATE_NOT_STORED(Topic.SPEAKER, Severity.WARNING),
  /** Every user can read a [secret file](../explanation/security.md#secret-files). */
  SECRET_EXPOSED(Topic.SPEAKER, Severity.WARNING),
  /** Several nodes are missing, and the view has at most half of the expected nodes. */
  NO_QUORUM(Topic.SPEAKER, Severity.WARNING),
  /** A peer is no member, or a member is no peer. */
  NODE_DOWN(Topic.SPEAKER, Severity.WARNING),
  NODE_UNEXPECTED(Topic.SPEAKER, Severity.WARNING),
  /** A node is within its [restart grace](../guides/restarts.md). */
  NODE_RESTARTING(Topic.SPEAKER, Severity.WARNING),
  SPEAKER_CRASHED(Topic.SPEAKER, Severity.WARNING),
  /** A speaker is [not `ACTIVE`](../guides/troubleshooting.md#states-of-a-speaker). */
  NODE_SETTLING(Topic.SPEAKER, Severity.WARNING),
  NODE_ISOLATED(Topic.SPEAKER, Severity.WARNING),
  NODE_STALLED(Topic.SPEAKER, Severity.WARNING),
  NODE_YIELDING(Topic.SPEAKER, Severity.WARNING),
  NODE_DRAINING(Topic.SPEAKER, Severity.WARNING),
  /** Every Node has the label `exclude-from-external-load-balancers`. */
  NODES_EXCLUDED(Topic.SPEAKER, Severity.WARNING),
  /** A node lacks a service link, or CPU time. */
  LINK_DOWN(Topic.ADDRESSES, Severity.WARNING),
  CPU_STARVED(Topic.SPEAKER, Severity.WARNING),
  /** A health check, command or reload has failed. */
  CHECK_FAILING(Topic.SPEAKER, Severity.WARNING),
  COMMAND_FAILED(Topic.SPEAKER, Severity.FAILURE),
  SETTINGS_REFUSED(Topic.SPEAKER, Severity.WARNING),
  /** A [webhook](../guides/commands.md#if-a-report-fails) has dropped a message. */
  WEBHOOK_DROPPED(Topic.SPEAKER, Severity.WARNING),
  /** A speaker cannot follow the API server, or cannot use an object. */
  API_SERVER(Topic.SPEAKER, Severity.WARNING),
  NOT_ANNOUNCED(Topic.SPEAKER, Severity.WARNING),

  // Table: peers
  /** Check the peer's speaker, its `peers` and [the firewall](../guides/firewalls.md). */
  PEER_SILENT(Topic.PEER_PATH, Severity.FAILURE),
  /** Open the speakers' UDP port in that direction. */
  UDP_BLOCKED_OUTBOUND(Topic.PEER_PATH, Severity.FAILURE, Blame.KEEPS_OUT),
  UDP_BLOCKED_INBOUND(Topic.PEER_PATH, Severity.FAILURE, Blame.KEEPS_OUT),
  /** Give both hosts the same key and `cluster` (a hint). */
  KEY_MISMATCH(Topic.PEER_KEY, Severity.FAILURE, Blame.KEEPS_OUT),
  CLUSTER_MISMATCH(Topic.PEER_KEY, Severity.FAILURE, Blame.KEEPS_OUT),
  /** The clocks differ by over 60 s, so a restarted speaker cannot rejoin. Run NTP. */
  CLOCK_OFFSET(Topic.PEER_CLOCK, Severity.FAILURE, Blame.KEEPS_OUT),
  /** A speaker's `node` differs from its entry in `peers`. */
  NODE_NAME_MISMATCH(Topic.SETTINGS, Severity.FAILURE, Blame.KEEPS_OUT),
  /** Rename one of the two speakers. */
  DUPLICATE_NODE_NAME(Topic.SETTINGS, Severity.FAILURE, Blame.KEEPS_OUT),
  /** Add the host to `peers`, or stop it (a hint). */
  UNEXPECTED_SENDER(Topic.SETTINGS, Severity.WARNING, Blame.NO_NODE),
  /** Remove the NAT between the speakers (a hint). */
  DATAGRAMS_ALTERED(Topic.PEER_PATH, Severity.FAILURE, Blame.KEEPS_OUT),
  /** Another program, such as MetalLB, has the port. Stop it, or change `port` (a hint). */
  OTHER_PROTOCOL(Topic.PEER_PATH, Severity.FAILURE, Blame.KEEPS_OUT),
  /** The peer is heard, but does not join. Read its status and the coordinator's. */
  PEER_NOT_JOINED(Topic.PEER_PATH, Severity.FAILURE, Blame.KEEPS_OUT),
  /** Check this host's cable. */
  BIND_LINK_DOWN(Topic.PEER_PATH, Severity.FAILURE, Blame.CUTS_OFF),
  /** Correct `bind`, or free the port. The speaker retries. */
  CANNOT_BIND(Topic.PEER_PATH, Severity.FAILURE, Blame.CUTS_OFF),
  /**
   * The speaker [waits for its key](../guides/kubernetes-keys.md). Restore its access to the API
   * server.
   */
  KEY_PENDING(Topic.PEER_KEY, Severity.FAILURE),
  KEY_SECRET_UNREADABLE(Topic.PEER_KEY, Severity.FAILURE),
  /** Apply the manifests again. */
  KEY_SECRET_MISSING(Topic.PEER_KEY, Severity.FAILURE, Blame.NO_NODE),
  /** The Secret is empty. Grant `patch`, or write a key yourself. */
  KEY_SECRET_UNWRITABLE(Topic.PEER_KEY, Severity.FAILURE, Blame.NO_NODE),
  /** Replace or remove the entry `secretkey`. */
  KEY_SECRET_MALFORMED(Topic.PEER_KEY, Severity.FAILURE, Blame.NO_NODE),
  /** [A deadline](http-api.md#health-and-readiness) has passed. Restart the speaker. */
  SPEAKER_STUCK(Topic.SPEAKER, Severity.FAILURE),

  // Table: links
  /** Check the switch port's VLAN, uplink and spanning tree state. */
  LINK_DEAD(Topic.ADDRESSES, Severity.FAILURE),
  /** No node gets a reply on this link. Check the switch, and give a pair a witness. */
  LINK_SILENT(Topic.ADDRESSES, Severity.FAILURE),
  /** Restore the route for the replies. */
  LINK_NO_ROUTE(Topic.ADDRESSES, Severity.FAILURE),
  /** Restore the link's address. If you removed the subnet everywhere, restart the speakers. */
  ADDRESS_LOST(Topic.ADDRESSES, Severity.FAILURE),
  /** The node owns an IP of another subnet. Make a node of that subnet eligible. */
  OWNER_OFF_SEGMENT(Topic.SPEAKER, Severity.FAILURE),
  /** Check the node's firewall, server or service proxy. */
  SERVICE_PROBE_FAILED(Topic.SPEAKER, Severity.FAILURE),
  /** A port fails its clients, and no node is better. Check the firewalls and the servers. */
  SERVICE_UNREACHABLE(Topic.SPEAKER, Severity.FAILURE),
  /** Read the log of the node's kube-proxy, and restart it. */
  SERVICE_PROXY_UNHEALTHY(Topic.SPEAKER, Severity.FAILURE),
  /**
   * A [router](../explanation/failover.md#routers-that-ignore-gratuitous-arp) does not send an IP's
   * packets to its owner.
   */
  ROUTER_NOT_FOLLOWING(Topic.SPEAKER, Severity.FAILURE),
  /**
   * [Another machine uses a service IP](../guides/troubleshooting.md#another-machine-has-the-ip).
   * `peer` is its MAC address.
   */
  ADDRESS_CONFLICT(Topic.ANNOUNCERS, Severity.FAILURE, Blame.NO_NODE),
  /** Check the witness, or correct `witness`. */
  WITNESS_SILENT(Topic.ADDRESSES, Severity.FAILURE),
  /**
   * A lone node serves on [weaker evidence](../explanation/failures.md#only-a-neighbour-answers).
   * Check the router and the node's uplink.
   */
  WITNESS_REPLACED(Topic.SPEAKER, Severity.FAILURE),
  /**
   * A service has no primary, because [the proof](../guides/commands.md#one-primary) for a
   * promotion is missing. The message says which.
   */
  PROMOTION_BLOCKED(Topic.SPEAKER, Severity.CRITICAL),
  /** `onClaim` has [failed](../guides/commands.md#a-failed-promotion), and is repeated. */
  PROMOTION_FAILED(Topic.SPEAKER, Severity.CRITICAL),
  /** This node [would not be promoted](../guides/commands.md#a-fit-standby). Repair its copy. */
  STANDBY_UNFIT(Topic.SPEAKER, Severity.WARNING),
  /** The node cannot write its term file, so it is not promoted. Repair the disk. */
  TERM_NOT_STORED(Topic.SPEAKER, Severity.FAILURE),
  /** An old primary [may still serve](../guides/commands.md#a-failed-demotion). */
  DEMOTION_FAILED(Topic.SPEAKER, Severity.WARNING),
  /**
   * [No standby is promoted](../guides/commands.md#one-primary) in a tie. Name a `witness`, set a
   * `fenceCommand` or add a third vote.
   */
  NO_TIEBREAKER(Topic.SPEAKER, Severity.WARNING),
  /** [`starling promote`](../guides/commands.md#promote-a-lone-survivor) stands in for a quorum. */
  QUORUM_FORCED(Topic.SPEAKER, Severity.WARNING),
  /** Correct `interfaces`, or leave the host out with `nodes`. */
  INTERFACE_MISSING(Topic.ADDRESSES, Severity.FAILURE),
  /** The kernel drops a link's clients. Set its `rp_filter` to 2. */
  RP_FILTER_STRICT(Topic.RP_FILTER, Severity.FAILURE),
  /**
   * The kernel answers for the IPs on `kube-ipvs0`. Set [`strictARP`](kubernetes.md#kube-proxy).
   */
  KUBE_PROXY_ARP(Topic.KERNEL_ARP, Severity.FAILURE),
  /** The message says what this node lacks for `kubernetes.ping`. */
  PING_NOT_ANSWERED(Topic.SPEAKER, Severity.WARNING),
  /** Merge entries of `loadBalancerSourceRanges`. */
  PING_RANGES_EXCEEDED(Topic.SPEAKER, Severity.WARNING, Blame.NO_NODE),
  /** Give all hosts the same file, or all Pods the same `loadBalancerClass`. */
  SETTINGS_DIFFER(Topic.SETTINGS, Severity.FAILURE),
  ROUTES_DIFFER(Topic.SETTINGS, Severity.FAILURE),
  PLACEMENT_DIFFERS(Topic.SETTINGS, Severity.FAILURE),
  /** Repair the node's path to the API server. */
  PLAN_STALE(Topic.SPEAKER, Severity.FAILURE),
  /** [Upgrade or stop](../guides/upgrading.md#a-member-that-is-too-old) the named speaker. */
  MEMBER_TOO_OLD(Topic.SPEAKER, Severity.FAILURE, Blame.PEER),
  /** The node exceeds [the limit of placement](../guides/placement.md#limits). */
  PLACEMENT_TOO_LARGE(Topic.SPEAKER, Severity.FAILURE),

  // Table: addresses
  /** Grant `CAP_NET_ADMIN`, and restart the speaker. */
  ADDRESS_DENIED(Topic.CAPABILITIES, Severity.FAILURE),
  /** Correct [the ARP sysctls](../guides/addresses.md#arp-settings). */
  ADDRESS_UNSAFE(Topic.KERNEL_ARP, Severity.FAILURE),
  /** Enable IPv6 on `lo`, or allow netlink in the security policy. */
  ADDRESS_FAILED(Topic.ADDRESSES, Severity.FAILURE),
  /** [Put the IPs into the VRF](../guides/bonds.md#vrfs). */
  ADDRESS_OUTSIDE_VRF(Topic.ADDRESSES, Severity.FAILURE),
  /**
   * The host or another program has added the IP. Remove it, unless [keepalived serves
   * it](../guides/keepalived.md#switch-over).
   */
  ADDRESS_PERMANENT(Topic.ADDRESSES, Severity.WARNING),
  ADDRESS_ON_CARD(Topic.KERNEL_ARP, Severity.FAILURE),
  /** The host lacks an unmanaged IP; at most 256 are tested. */
  ADDRESS_MISSING(Topic.ADDRESSES, Severity.WARNING),
  /** The ARP sysctls let the kernel answer for an unmanaged IP. */
  ADDRESS_ANSWERED(Topic.KERNEL_ARP, Severity.FAILURE),
  /** The kernel answers for an IPv6 service IP on a VRF device. */
  ADDRESS_ON_VRF(Topic.KERNEL_ARP, Severity.WARNING),
  /** The IP is in the subnet of a link that its service does not use. Correct `interfaces`. */
  ADDRESS_OTHER_LINK(Topic.ADDRESSES, Severity.WARNING),
  /** The IP is the host's default gateway. */
  ADDRESS_IS_GATEWAY(Topic.ADDRESSES, Severity.WARNING),

  // Table: routes

  // Table: connections
  /** Only a [note](#notes): on Kubernetes, connections are not kept, and no Pod is avoided. */
  CONNECTIONS_OFF(Topic.CONNECTIONS, Severity.WARNING),
  /** Grant `CAP_NET_ADMIN`. */
  CONNECTIONS_NO_NET_ADMIN(Topic.CONNECTIONS, Severity.WARNING),
  /** Load the named kernel modules. */
  CONNECTIONS_NO_NF_TABLES(Topic.CONNECTIONS, Severity.WARNING),
  CONNECTIONS_NO_CONNTRACK(Topic.CONNECTIONS, Severity.WARNING),
  CONNECTIONS_NOT_LISTED(Topic.CONNECTIONS, Severity.WARNING),
  /** Load the named kernel modules. On Talos, set `connections.drain: 0s`. */
  CONNECTIONS_NO_DUP(Topic.CONNECTIONS, Severity.WARNING),
  /** Let this host's firewall accept untracked output. */
  CONNECTIONS_OUTPUT_FILTERED(Topic.CONNECTIONS, Severity.WARNING),
  /** Replace `fq`, which can drop forwarded packets, with `fq_codel`. */
  CONNECTIONS_QDISC_FQ(Topic.CONNECTIONS, Severity.WARNING),
  /** Large receive offload can stall forwarded uploads. Turn it off. */
  CONNECTIONS_LRO(Topic.CONNECTIONS, Severity.WARNING),
  /** Let the switch and both hosts pass any source IP between the nodes. */
  CONNECTIONS_PATH_FAILED(Topic.CONNECTIONS, Severity.WARNING),
  /** Give the named service the same `connections.drain` and `balance` on all nodes. */
  CONNECTIONS_DRAIN_DIFFERS(Topic.CONNECTIONS, Severity.WARNING, Blame.PEER),
  /** Load the module `tcp_diag`. */
  CONNECTIONS_NO_SOCKET_LIST(Topic.CONNECTIONS, Severity.WARNING),
  /** Restart the hung server. The kernel lacks `CONFIG_INET_DIAG_DESTROY`, as on a Raspberry Pi. */
  CONNECTIONS_NOT_ABORTED(Topic.CONNECTIONS, Severity.WARNING),
  /** Use OVN-Kubernetes' local gateway mode, or set `connections.drain: 0s`. */
  CONNECTIONS_OVN(Topic.CONNECTIONS, Severity.WARNING),
  /** The kernel is too old or restricts this container, or another program changes the table. */
  CONNECTIONS_RULES_REFUSED(Topic.CONNECTIONS, Severity.WARNING),
  /** An eBPF proxy bypasses netfilter, or an egress policy refuses the service IPs. */
  CONNECTIONS_EBPF(Topic.CONNECTIONS, Severity.WARNING),
  /** Upgrade the peer, give it the setting, or read its problems. */
  CONNECTIONS_PEER_UNABLE(Topic.CONNECTIONS, Severity.WARNING, Blame.PEER),
  /** See [the limits](../guides/connections.md#limits). */
  CONNECTIONS_NO_SEGMENT(Topic.CONNECTIONS, Severity.WARNING),
  CONNECTIONS_LINK_UNUSABLE(Topic.CONNECTIONS, Severity.WARNING),
  CONNECTIONS_TOO_MANY_IPS(Topic.CONNECTIONS, Severity.WARNING),
  /** More than 23 nodes serve or drain one IP. Announce it from fewer nodes. */
  CONNECTIONS_RING_TOO_LARGE(Topic.CONNECTIONS, Severity.WARNING),
  /** The conntrack table is at least 80% full (a warning). Raise `nf_conntrack_max`. */
  CONNECTIONS_TABLE_FULL(Topic.CONNECTIONS, Severity.WARNING),
  /** `reset` covers 100,000 connections of this node, and 200,000 of its peers. */
  CONNECTIONS_LIST_FULL(Topic.CONNECTIONS, Severity.WARNING),

  // Table: bgp
  /** A session is down. A wrong password looks like a port that does not answer. */
  BGP_SESSION_DOWN(Topic.BGP, Severity.FAILURE),
  /** A new hold time needs a new session. Restart the speakers one at a time. */
  BGP_HOLD_TIME_PENDING(Topic.BGP, Severity.WARNING),
  /**
   * Enable BFD on the router, and open [its ports](../guides/firewalls.md#what-must-pass). Only one
   * side may be passive.
   */
  BFD_DOWN(Topic.BGP, Severity.FAILURE),
  /** Remove `echo`, or let the router return the packets and restart the speaker. */
  BFD_ECHO_LOST(Topic.BGP, Severity.WARNING),
  /** Check [FRR](frr.md), its version, and the named setting. */
  FRR_DAEMON_MISSING(Topic.BGP, Severity.FAILURE),
  FRR_COMMAND_REFUSED(Topic.BGP, Severity.FAILURE),
  /**
   * [frr-k8s](../guides/frr-k8s.md) is absent, or cannot merge or load the node's configuration.
   */
  FRR_K8S_MISSING(Topic.BGP, Severity.FAILURE),
  FRR_K8S_FAILED(Topic.BGP, Severity.FAILURE),
  /** The speaker cannot write its `FRRConfiguration`. */
  FRR_K8S_REFUSED(Topic.BGP, Severity.FAILURE),
  FRR_K8S_UNREACHABLE(Topic.BGP, Severity.FAILURE),
  /** Remove the policy `unique`, or a port above 16384. */
  FRR_K8S_UNSUPPORTED(Topic.BGP, Severity.FAILURE),
  /** Give the node a peer for the service and its address family. */
  BGP_ROUTE_UNSENT(Topic.BGP, Severity.WARNING),
  /** Give a service `announce: [bgp]`, or remove the peers. */
  BGP_NO_SERVICE(Topic.BGP, Severity.WARNING),
  /** Set [`bgp.fastWithdrawal`](../guides/bgp.md#fast-withdrawal) on every node. */
  FAST_WITHDRAWAL_WAITING(Topic.BGP, Severity.WARNING, Blame.NO_NODE),
  /** Correct the named field of [the object](../guides/bgp-kubernetes.md#rejected-objects). */
  BGP_REJECTED(Topic.BGP, Severity.FAILURE, Blame.NO_NODE),

  // Table: assignment
  /** A Service [has no IP](#why-a-service-has-no-ip). */
  SERVICE_PENDING(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  /** The allocator cannot start, its requests fail, or another allocator overwrites them. */
  ASSIGN_WAITING(Topic.SPEAKER, Severity.FAILURE),
  ASSIGN_FAILING(Topic.SPEAKER, Severity.FAILURE),
  ASSIGN_CONTESTED(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  /** [An edit is refused](kubernetes.md#refused-edits), and changes nothing. */
  EDIT_REFUSED(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  /** A pool gives out no IP, or has [a likely mistake](settings.md#pools). */
  POOL_FAULTY(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  ASSIGN_SETTINGS(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  /**
   * A Service keeps its IP although the rules forbid it, it has lost its pool or advertisement, it
   * is deleted, or its request is bad.
   */
  IP_KEPT(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  REQUEST_INVALID(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  /**
   * A pool has an address of a Service's
   * [`spec.externalIPs`](../guides/kubernetes-addresses.md#external-ips), and it is not announced
   * for that Service.
   */
  EXTERNAL_IP(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),
  /**
   * No advertisement selects the Service. The finding names the pool's annotation
   * `starling.dev/withdraw`, if it has one.
   */
  SERVICE_UNADVERTISED(Topic.SPEAKER, Severity.FAILURE, Blame.NO_NODE),

  // Table: dead-nodes
  /** The message says what this node lacks. */
  DEAD_PODS_NOT_AVOIDED(Topic.SPEAKER, Severity.FAILURE),
  /** New requests avoid the named node's Pods. */
  DEAD_PODS_AVOIDED(Topic.SPEAKER, Severity.WARNING, Blame.NO_NODE),

  // The defaults for the codes of a newer speaker.
  UNKNOWN_KEY(Topic.PEER_KEY, Severity.FAILURE),
  UNKNOWN_BGP(Topic.BGP, Severity.FAILURE),
  UNKNOWN_ADDRESS(Topic.ADDRESSES, Severity.FAILURE),
  UNKNOWN_CONNECTIONS(Topic.CONNECTIONS, Severity.WARNING),
  UNKNOWN(Topic.SPEAKER, Severity.FAILURE);

  /** Clients may depend on the other machine's address, as on a master of keepalived. */
  public static final String CONFLICT_REMEDY =
      "Find that MAC address in the switch's table. If keepalived or another program serves the IP"
          + " there, leave the address, and stop that program; see"
          + " docs/guides/keepalived.md#switch-over. If it is that machine's own address, give the"
          + " service another IP. If it is a node of a cluster that has given this range up, delete"
          + " the pool there, and run kubectl starling release there. Remove only a leftover address, DHCP range or ARP proxy.";

  private final Topic topic;
  private final Severity severity;
  private final Blame blame;

  ProblemCode(Topic topic, Severity severity) {
    this(topic, severity, Blame.EITHER);
  }

  ProblemCode(Topic topic, Severity severity, Blame blame) {
    this.topic = topic;
    this.severity = severity;
    this.blame = blame;
  }

  @Override
  public Topic topic() {
    return topic;
  }

  @Override
  public Severity severity() {
    return severity;
  }

  @Override
  public Blame blame() {
    return blame;
  }

  /** Returns a problem of the membership under its entry. */
  public static Problem of(PeerProblem found) {
    return valueOf(found.cause().name()).about(found.peer(), found.message(), found.remedy());
  }

  @Override
  public boolean isFoundOnHost() {
    return switch (this) {
      case ADDRESS_ANSWERED, ADDRESS_ON_CARD, ADDRESS_UNSAFE, ADDRESS_MISSING -> true;
      case ADDRESS_IS_GATEWAY, ADDRESS_OTHER_LINK, ADDRESS_PERMANENT, ADDRESS_ON_VRF -> true;
      case KUBE_PROXY_ARP, RP_FILTER_STRICT, CONNECTIONS_TABLE_FULL, INTERFACE_MISSING -> true;
      default -> false;
    };
  }

  @Override
  public List<ProblemKind> explainedBy() {
    return switch (this) {
      case NODE_ISOLATED -> List.of(BIND_LINK_DOWN, WITNESS_REPLACED);
      case NODE_STALLED -> List.of(BIND_LINK_DOWN, CPU_STARVED);
      case NODE_SETTLING -> List.of(CANNOT_BIND, SPEAKER_STUCK);

      case NODE_YIELDING -> List.of(SPEAKER_STUCK);
      case LINK_DOWN -> List.of(BIND_LINK_DOWN, INTERFACE_MISSING);
      case LINK_SILENT, WITNESS_SILENT -> List.of(NODE_ISOLATED, WITNESS_REPLACED);
      case ADDRESS_OTHER_LINK -> List.of(ADDRESS_LOST, INTERFACE_MISSING);
      case OWNER_OFF_SEGMENT -> List.of(ADDRESS_OTHER_LINK);
      case DEAD_PODS_NOT_AVOIDED -> List.of(CONNECTIONS_NO_NET_ADMIN, CONNECTIONS_NO_NF_TABLES);
      case PLAN_STALE, FRR_K8S_UNREACHABLE, KEY_SECRET_UNREADABLE -> List.of(API_SERVER);
      case SETTINGS_DIFFER -> List.of(SETTINGS_REFUSED);
      case ROUTES_DIFFER, PLACEMENT_DIFFERS -> List.of(SETTINGS_REFUSED, SETTINGS_DIFFER);
      case CONNECTIONS_DRAIN_DIFFERS -> List.of(SETTINGS_REFUSED, SETTINGS_DIFFER);
      case CONNECTIONS_PATH_FAILED ->
          List.of(CONNECTIONS_OUTPUT_FILTERED, CONNECTIONS_RULES_REFUSED);
      case CONNECTIONS_OUTPUT_FILTERED -> List.of(CONNECTIONS_QDISC_FQ);
      case CONNECTIONS_PEER_UNABLE ->
          List.of(
              CONNECTIONS_NO_NET_ADMIN,
              CONNECTIONS_NO_NF_TABLES,
              CONNECTIONS_NO_CONNTRACK,
              CONNECTIONS_NO_DUP,
              CONNECTIONS_EBPF,
              CONNECTIONS_RULES_REFUSED);
      default -> List.of();
    };
  }
}
