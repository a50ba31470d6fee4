apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: starling-speaker
  labels:
    app.kubernetes.io/component: metrics
spec:
  groups:
    - name: starling
      rules:
        # Who is there.
        - alert: StarlingAbsent
          expr: absent(up{job="starling-metrics"} == 1)
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: No speaker can be scraped
            description: Nothing is known of any speaker. Is http.address reachable from Prometheus?
            runbook_url: docs/guides/alerts.md#starlingabsent
        - alert: StarlingSpeakerDown
          expr: up{job="starling-metrics"} == 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: The speaker on {{ $labels.node }} cannot be scraped
            description: Its IPs are with the other nodes. Look at the node, the Pod and its log.
            runbook_url: docs/guides/alerts.md#starlingspeakerdown
        - alert: StarlingSpeakerMissing
          expr: starling_view_members < starling_expected_speakers
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} misses a speaker in its view'
            description: A speaker that ought to exist is not in the group. `starling status` names it.
            runbook_url: docs/guides/alerts.md#starlingspeakermissing
        - alert: StarlingSplit
          # The sides differ in size, or more speakers answer Prometheus than one of them sees.
          expr: >-
            max by (namespace) (starling_view_members)
            != min by (namespace) (starling_view_members)
            or count by (namespace) (starling_view_members)
            > min by (namespace) (starling_view_members)
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The speakers do not agree on who is alive
            description: The group is split. Each side serves its own clients; of policy `unique` only the side with a quorum does.
            runbook_url: docs/guides/alerts.md#starlingsplit
        # Who owns what.
        - alert: StarlingTwoOwners
          # Each speaker knows how many IPs have an owner in its view. The sums are all there is: a
          # series for each IP would be too many, and each counts but its own.
          expr: >-
            sum by (namespace) (starling_owned_ips)
            > max by (namespace) (
            starling_service_ips - sum without (reason) (starling_unowned_ips)
            )
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: More than one speaker announces an IP
            description: Two nodes answer for the same IP. Either the group is split, or nodes have different settings. Compare `starling status` on each node.
            runbook_url: docs/guides/alerts.md#starlingtwoowners
        - alert: StarlingNoOwner
          expr: max by (namespace, reason) (starling_unowned_ips) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: '{{ $value }} IPs have no owner ({{ $labels.reason }})'
            description: At least one speaker finds no owner for these IPs. `starling status` says why, in the column STATE.
            runbook_url: docs/guides/alerts.md#starlingnoowner
        - alert: StarlingServiceDown
          # A node that can serve takes the IPs within seconds, and then its series is 0.
          expr: min by (namespace, service) (starling_service_down) == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: No node can serve {{ $labels.service }}
            description: Every node that announces the service fails its health checks, and no other takes over. `starling why` gives each node's reason.
            runbook_url: docs/guides/alerts.md#starlingservicedown
        - alert: StarlingStrangerClaims
          # increase() misses what a series has counted before its first sample.
          expr: >-
            increase(starling_conflicts_total[5m]) > 0
            or (starling_conflicts_total > 0
            unless count_over_time(starling_conflicts_total[1h] offset 5m))
          labels:
            severity: critical
          annotations:
            summary: A stranger claims a service IP on {{ $labels.link }} of {{ $labels.node }}
            description: The log of that speaker has its MAC address ("claims our").
            runbook_url: docs/guides/alerts.md#starlingstrangerclaims
        - alert: StarlingAddressConflict
          expr: starling_problems{cause="address_conflict"} == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: 'Another machine ({{ $labels.peer }}) uses a service IP of {{ $labels.node }}'
            description: Clients may reach that machine instead of the service. `starling status` names the IP and the remedy.
            runbook_url: docs/guides/alerts.md#starlingaddressconflict
        # Not noServableEndpoint, which is the Service's own matter, nor noIPAllocated: its
        # controller's.
        - alert: StarlingNotAnnounced
          expr: >-
            max by (namespace, reason) (starling_kubernetes_not_announced{reason!~"noServableEndpoint|noIPAllocated"})
            > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: '{{ $value }} Services or objects are not announced ({{ $labels.reason }})'
            description: The log ("not announced") and the status name them.
            runbook_url: docs/guides/alerts.md#starlingnotannounced
        # How it fares.
        - alert: StarlingApiAway
          # MetalLB's kinds may be unknown to the cluster.
          expr: starling_kubernetes_watching{kind=~"services|endpointslices|nodes|pods"} == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} does not hear of changes of {{ $labels.kind }}'
            description: The last that is known stays in force, and failover goes on.
            runbook_url: docs/guides/alerts.md#starlingapiaway
        - alert: StarlingNoRoom
          expr: starling_kubernetes_left_out > 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} leaves out {{ $value }} {{ $labels.kind }}'
            description: There is no room for them, and their IPs may stay unanswered. Give the speakers more memory.
            runbook_url: docs/guides/alerts.md#starlingnoroom
        - alert: StarlingWritesEnded
          expr: starling_kubernetes_writes_total{kind="writer",result="ended"} > 0
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} writes nothing to the API server any more'
            description: A fault of the program has ended its writer, not its answers. Restart its Pod.
            runbook_url: docs/guides/alerts.md#starlingwritesended
        - alert: StarlingDoubtsItself
          expr: starling_state{state=~"isolated|local_stall|yielding"} == 1
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} has been {{ $labels.state }} for a minute'
            description: It answers for nothing. docs/guides/troubleshooting.md says what each state means, and what to do.
            runbook_url: docs/guides/alerts.md#starlingdoubtsitself
        - alert: StarlingProblem
          # Other rules cover these causes. A node without a peer for some route may be intended.
          expr: starling_problems{cause!~"address_conflict|settings_differ|bgp_session_down|bfd_down|bgp_route_unsent|assign_waiting|assign_failing|assign_contested|service_pending|pool_faulty|ip_kept|promotion_blocked|promotion_failed"} == 1
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} reports {{ $labels.cause }}{{ with $labels.peer }} ({{ . }}){{ end }}'
            description: '`starling status` and the log of that speaker give the cause and the remedy.'
            runbook_url: docs/guides/alerts.md#starlingproblem
        - alert: StarlingLinkUnusable
          expr: starling_link_usable == 0 unless starling_link_needed == 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: Link {{ $labels.link }} of {{ $labels.node }} is not usable
            description: The node is no candidate for IPs on that link.
            runbook_url: docs/guides/alerts.md#starlinglinkunusable
        - alert: StarlingFlapping
          expr: max by (namespace) (increase(starling_suspicions_total[15m])) > 5
          labels:
            severity: warning
          annotations:
            summary: Speakers are suspected again and again
            description: A link that comes and goes, or nodes short of CPU. IPs move each time.
            runbook_url: docs/guides/alerts.md#starlingflapping
        - alert: StarlingSlowFailover
          expr: starling_failover_duration_seconds_max{cause="death"} > 1
          labels:
            severity: warning
          annotations:
            summary: A failover to {{ $labels.node }} took {{ $value }} s
            description: On the new owner, `starling status` shows the phases of that failover.
            runbook_url: docs/guides/alerts.md#starlingslowfailover
        - alert: StarlingOverloaded
          # increase() misses what a series has counted before its first sample.
          expr: >-
            increase(starling_lost_total[10m]) > 0
            or (starling_lost_total > 0
            unless count_over_time(starling_lost_total[1h] offset 10m))
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} has dropped {{ $labels.kind }}'
            description: A queue was full. The node is short of CPU, or floods of ARP arrive. Failover goes on; look at its load.
            runbook_url: docs/guides/alerts.md#starlingoverloaded
        - alert: StarlingStrained
          expr: starling_strained == 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} is short of processor time'
            description: Its IPs move if it stalls for longer than detection.stallGrace. Raise the speaker's CPU request.
            runbook_url: docs/guides/alerts.md#starlingstrained
        # Assigning IPs. The series move with the leader, so the rules drop the node.
        - alert: StarlingAllocatorWaiting
          expr: max by (namespace) (starling_allocator_active) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: No speaker leads the assignment of IPs
            description: New Services may stay pending; assigned IPs stay. `starling status` says what the leader waits for.
            runbook_url: docs/guides/alerts.md#starlingallocatorwaiting
        - alert: StarlingAllocatorFailing
          expr: sum by (namespace) (rate(starling_allocator_failed_requests_total[5m])) > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Requests of the allocator keep failing
            description: The API server refuses them or does not answer. Check the rights of the component assign.
            runbook_url: docs/guides/alerts.md#starlingallocatorfailing
        - alert: StarlingServicePending
          expr: >-
            sum by (namespace) (max by (namespace, cause)
            (starling_allocator_pending_services{cause!="foreign"})) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: '{{ $value }} Services have no IP'
            description: '`kubectl describe service` and `starling status` on the leader give the reason.'
            runbook_url: docs/guides/alerts.md#starlingservicepending
        - alert: StarlingPoolExhausted
          # A pool of one address is meant to be full.
          expr: >-
            max by (namespace, pool, family)
            (starling_pool_addresses_in_use / (starling_pool_addresses > 1)) >= 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Pool {{ $labels.pool }} has no free {{ $labels.family }} address
            description: The next Service that needs this pool stays pending. Add addresses.
            runbook_url: docs/guides/alerts.md#starlingpoolexhausted
        - alert: StarlingPoolNearlyExhausted
          expr: >-
            max by (namespace, pool, family)
            (starling_pool_addresses_in_use / starling_pool_addresses) >= 0.85 < 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: Pool {{ $labels.pool }} has few free {{ $labels.family }} addresses
            description: At least 85% of its addresses are in use. Add addresses.
            runbook_url: docs/guides/alerts.md#starlingpoolnearlyexhausted
        - alert: StarlingPoolFaulty
          expr: max by (namespace, pool) (starling_pool_faulty) == 1
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: Pool {{ $labels.pool }} is faulty
            description: It gives out no IP. `starling status` on the leader names the fault.
            runbook_url: docs/guides/alerts.md#starlingpoolfaulty
        - alert: StarlingAllocatorContested
          expr: max by (namespace) (starling_allocator_findings{cause="contested"}) > 0
          labels:
            severity: warning
          annotations:
            summary: Another allocator overwrites the IPs of {{ $value }} Services
            description: Remove the other allocator, or give each a loadBalancerClass of its own.
            runbook_url: docs/guides/alerts.md#starlingallocatorcontested
        - alert: StarlingIpKept
          expr: max by (namespace) (starling_allocator_findings{cause="kept"}) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: '{{ $value }} Services keep an IP that the pools do not allow'
            description: A Service keeps an IP that the pools or advertisements no longer allow. Undo that change, or release the IP.
            runbook_url: docs/guides/alerts.md#starlingipkept
        # BGP and BFD.
        - alert: StarlingNoRoute
          expr: max by (namespace, ip) (starling_bgp_ip_announced) == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: No node announces {{ $labels.ip }} to a router
            description: Every node withholds the route, or has no session that is up. `starling status` gives each node's reason.
            runbook_url: docs/guides/alerts.md#starlingnoroute
        - alert: StarlingBgpSessionDown
          expr: starling_bgp_session_up == 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: The BGP session of {{ $labels.node }} with {{ $labels.peer }} is down
            description: That router sends no traffic to the node. `starling status` gives the cause and the remedy.
            runbook_url: docs/guides/alerts.md#starlingbgpsessiondown
        - alert: StarlingBfdSessionDown
          expr: >-
            starling_bfd_session_up == 0
            unless starling_bfd_session_shutdown == 1
            unless starling_bgp_session_up == 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: The BFD session of {{ $labels.node }} with {{ $labels.peer }} is down
            description: With BGP, the router needs the hold time to notice a failure of the node. With static routes, it does not use the node.
            runbook_url: docs/guides/alerts.md#starlingbfdsessiondown
        - alert: StarlingBgpFlapping
          expr: increase(starling_bgp_session_drops_total[15m]) > 3
          labels:
            severity: warning
          annotations:
            summary: The BGP session of {{ $labels.node }} with {{ $labels.peer }} drops repeatedly
            description: Each drop moves flows between the nodes. The log has the reasons. Look for packet loss, or for BFD timers that are too short.
            runbook_url: docs/guides/alerts.md#starlingbgpflapping
        # Keys and configuration.
        - alert: StarlingWrongKey
          expr: rate(starling_datagrams_dropped_total{reason="unknown_key"}[5m]) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} hears datagrams under a key that it does not hold'
            description: A speaker, or another cluster, has another key.
            runbook_url: docs/guides/alerts.md#starlingwrongkey
        - alert: StarlingForgedDatagrams
          expr: rate(starling_datagrams_dropped_total{reason=~"bad_tag|replay|bad_version"}[5m]) > 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} refuses datagrams ({{ $labels.reason }})'
            description: Somebody forges or repeats them, or another cluster or version speaks here.
            runbook_url: docs/guides/alerts.md#starlingforgeddatagrams
        - alert: StarlingClocksDiffer
          expr: starling_problems{cause="clock_offset"} > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A clock is more than a minute off the clock of {{ $labels.node }}
            description: A speaker of release 0.5 cannot rejoin after a restart. Upgrade it, or mend the clocks.
            runbook_url: docs/guides/alerts.md#starlingclocksdiffer
        - alert: StarlingKeyLag
          # An older key in the key file has few holders by design: one common key is enough.
          expr: >-
            starling_key_holders > 0
            unless ignoring (key_id)
            starling_key_holders >= ignoring (key_id) group_left () starling_view_members
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: Not every member holds key {{ $labels.key_id }}
            description: A key rotation has not finished. `starling status` names the members that lag.
            runbook_url: docs/guides/alerts.md#starlingkeylag
        - alert: StarlingSettingsDiffer
          expr: starling_problems{cause="settings_differ"} == 1
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} and {{ $labels.peer }} have different services'
            description: Some IPs have fewer candidates than intended. `starling status` says what differs.
            runbook_url: docs/guides/alerts.md#starlingsettingsdiffer
        - alert: StarlingMarkOutlivesReturn
          expr: starling_dead_node_marks_after_return > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.peer }} is back, but {{ $value }} of its marked Pods are not ready'
            description: The Pods were marked when the node seemed dead. If their condition Ready still has the reason StarlingDeadNode, restart that kubelet. Otherwise the Pods themselves are failing.
            runbook_url: docs/guides/alerts.md#starlingmarkoutlivesreturn
        - alert: StarlingConfigRefused
          expr: starling_config_refused == 1
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.node }} refuses its configuration'
            description: The last good one stays in force, but on Kubernetes a new Pod cannot start. The log says what is wrong.
            runbook_url: docs/guides/alerts.md#starlingconfigrefused
        - alert: StarlingCheckFailing
          expr: starling_check_passing == 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: Check {{ $labels.check }} of {{ $labels.service }} fails on {{ $labels.node }}
            description: The node owns the service's IPs only as a last resort, or never. `starling status` shows the last error.
            runbook_url: docs/guides/alerts.md#starlingcheckfailing
        - alert: StarlingNotPromoted
          expr: starling_problems{cause=~"promotion_blocked|promotion_failed"} == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: 'A service has no primary: {{ $labels.node }} reports {{ $labels.cause }}'
            description: '`starling status` on that node names the service, the cause and the remedy.'
            runbook_url: docs/guides/alerts.md#starlingnotpromoted
        - alert: StarlingSeveralPrimaries
          expr: sum by (namespace, service) (starling_service_primary) > 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: '{{ $labels.service }} has {{ $value }} primaries'
            description: The role check passes on several nodes, and each may confirm writes. `starling status` names them.
            runbook_url: docs/guides/alerts.md#starlingseveralprimaries
        - alert: StarlingCommandFailed
          expr: starling_command_failed == 1
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.command }} of {{ $labels.service }} has failed on {{ $labels.node }}'
            description: The application may have the wrong role, or a report is lost. `starling status` shows the command's error.
            runbook_url: docs/guides/alerts.md#starlingcommandfailed
