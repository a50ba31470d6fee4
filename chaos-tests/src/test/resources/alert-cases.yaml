# Cases for `promtool test rules`, run by AlertRulesIT. It writes rules.yaml from the PrometheusRule,
# without descriptions and links. Each rule needs a case in which it fires and later clears.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: no speaker can be scraped
    interval: 1m
    input_series:
      - {series: 'up{job="starling-metrics", node="n1"}', values: 0x20}
      - {series: 'up{job="starling-metrics", node="n2"}', values: 1x4 0x4 1x10}
    alert_rule_test:
      - {alertname: StarlingAbsent, eval_time: 4m, exp_alerts: []}
      - {alertname: StarlingAbsent, eval_time: 6m, exp_alerts: []}
      - alertname: StarlingAbsent
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: 'No speaker can be scraped'}
      - {alertname: StarlingAbsent, eval_time: 11m, exp_alerts: []}

  - name: one speaker cannot be scraped
    interval: 1m
    input_series:
      - {series: 'up{job="starling-metrics", node="n1"}', values: 1x4 0x4 1x10}
      - {series: 'up{job="other"}', values: 0x20}
    alert_rule_test:
      - {alertname: StarlingSpeakerDown, eval_time: 6m, exp_alerts: []}
      - alertname: StarlingSpeakerDown
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, job: starling-metrics, node: n1}
            exp_annotations: {summary: 'The speaker on n1 cannot be scraped'}
      - {alertname: StarlingSpeakerDown, eval_time: 11m, exp_alerts: []}

  - name: a speaker is missing from the view
    interval: 1m
    input_series:
      - {series: 'starling_view_members{node="n1"}', values: 3x4 2x4 3x10}
      - {series: 'starling_expected_speakers{node="n1"}', values: 3x20}
    alert_rule_test:
      - {alertname: StarlingSpeakerMissing, eval_time: 6m, exp_alerts: []}
      - alertname: StarlingSpeakerMissing
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1}
            exp_annotations: {summary: 'n1 misses a speaker in its view'}
      - {alertname: StarlingSpeakerMissing, eval_time: 11m, exp_alerts: []}

  - name: the views differ in size
    interval: 1m
    input_series:
      - {series: 'starling_view_members{node="n1"}', values: 3x4 2x4 3x10}
      - {series: 'starling_view_members{node="n2"}', values: 3x4 1x4 3x10}
    alert_rule_test:
      - {alertname: StarlingSplit, eval_time: 5m, exp_alerts: []}
      - alertname: StarlingSplit
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: 'The speakers do not agree on who is alive'}
      - {alertname: StarlingSplit, eval_time: 11m, exp_alerts: []}

  - name: a pair splits and heals, and then one of its hosts dies
    interval: 1m
    input_series:
      - {series: 'starling_view_members{node="n1"}', values: 2x4 1x4 2x2 1x5}
      - {series: 'starling_view_members{node="n2"}', values: 2x4 1x4 2x2 stale}
    alert_rule_test:
      - {alertname: StarlingSplit, eval_time: 5m, exp_alerts: []}
      - alertname: StarlingSplit
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: 'The speakers do not agree on who is alive'}
      - {alertname: StarlingSplit, eval_time: 11m, exp_alerts: []}
      - {alertname: StarlingSplit, eval_time: 16m, exp_alerts: []}

  - name: more IPs are owned than have an owner
    interval: 1m
    input_series:
      - {series: 'starling_owned_ips{node="n1"}', values: 1x20}
      - {series: 'starling_owned_ips{node="n2"}', values: 1x4 2x4 1x10}
      - {series: 'starling_service_ips{node="n1"}', values: 3x20}
      - {series: 'starling_unowned_ips{node="n1", reason="no_candidate"}', values: 1x20}
      - {series: 'starling_unowned_ips{node="n1", reason="no_majority"}', values: 0x20}
      - {series: 'starling_service_ips{node="n2"}', values: 3x20}
      - {series: 'starling_unowned_ips{node="n2", reason="no_candidate"}', values: 1x20}
      - {series: 'starling_unowned_ips{node="n2", reason="no_majority"}', values: 0x20}
    alert_rule_test:
      - {alertname: StarlingTwoOwners, eval_time: 4m, exp_alerts: []}
      - alertname: StarlingTwoOwners
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: 'More than one speaker announces an IP'}
      - {alertname: StarlingTwoOwners, eval_time: 11m, exp_alerts: []}

  - name: IPs have no owner
    interval: 1m
    input_series:
      - {series: 'starling_unowned_ips{node="n1", reason="no_candidate"}', values: 0x4 2x4 0x10}
    alert_rule_test:
      - {alertname: StarlingNoOwner, eval_time: 5m, exp_alerts: []}
      - alertname: StarlingNoOwner
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, reason: no_candidate}
            exp_annotations: {summary: '2 IPs have no owner (no_candidate)'}
      - {alertname: StarlingNoOwner, eval_time: 11m, exp_alerts: []}

  - name: a stranger claims an IP
    interval: 1m
    input_series:
      - {series: 'starling_conflicts_total{node="n1", link="eth0"}', values: 0x9 1x20}
    alert_rule_test:
      - {alertname: StarlingStrangerClaims, eval_time: 9m, exp_alerts: []}
      - alertname: StarlingStrangerClaims
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, node: n1, link: eth0}
            exp_annotations: {summary: 'A stranger claims a service IP on eth0 of n1'}
      - {alertname: StarlingStrangerClaims, eval_time: 17m, exp_alerts: []}

  - name: another machine has an IP, and then leaves
    interval: 1m
    input_series:
      - series: 'starling_problems{node="n1", cause="address_conflict", peer="02:00:00:00:00:99"}'
        values: 1x9 stale
    alert_rule_test:
      - {alertname: StarlingAddressConflict, eval_time: 0m, exp_alerts: []}
      - alertname: StarlingAddressConflict
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, node: n1, cause: address_conflict, peer: '02:00:00:00:00:99'}
            exp_annotations: {summary: 'Another machine (02:00:00:00:00:99) uses a service IP of n1'}
      - {alertname: StarlingProblem, eval_time: 5m, exp_alerts: []}
      - {alertname: StarlingAddressConflict, eval_time: 11m, exp_alerts: []}

  - name: a promotion is blocked, and another fails
    interval: 1m
    input_series:
      - series: 'starling_problems{node="n1", cause="promotion_blocked"}'
        values: 1x9 stale
      - series: 'starling_problems{node="n2", cause="promotion_failed"}'
        values: 1x9 stale
    alert_rule_test:
      - {alertname: StarlingNotPromoted, eval_time: 0m, exp_alerts: []}
      - alertname: StarlingNotPromoted
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, node: n1, cause: promotion_blocked}
            exp_annotations: {summary: 'A service has no primary: n1 reports promotion_blocked'}
          - exp_labels: {severity: critical, node: n2, cause: promotion_failed}
            exp_annotations: {summary: 'A service has no primary: n2 reports promotion_failed'}
      - {alertname: StarlingProblem, eval_time: 5m, exp_alerts: []}
      - {alertname: StarlingNotPromoted, eval_time: 11m, exp_alerts: []}

  - name: a stranger claims an IP before the first scrape
    interval: 1m
    input_series:
      - {series: 'starling_conflicts_total{node="n1", link="eth0"}', values: 1x20}
    alert_rule_test:
      - alertname: StarlingStrangerClaims
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, node: n1, link: eth0}
            exp_annotations: {summary: 'A stranger claims a service IP on eth0 of n1'}
      - {alertname: StarlingStrangerClaims, eval_time: 7m, exp_alerts: []}

  - name: a Service is not announced, and then its series vanishes
    interval: 1m
    input_series:
      - series: 'starling_kubernetes_not_announced{node="n1", reason="ipNotAllowed"}'
        values: 2x14 stale
      - series: 'starling_kubernetes_not_announced{node="n1", reason="noServableEndpoint"}'
        values: 1x20
      - series: 'starling_kubernetes_not_announced{node="n1", reason="noIPAllocated"}'
        values: 1x20
    alert_rule_test:
      - {alertname: StarlingNotAnnounced, eval_time: 9m, exp_alerts: []}
      - alertname: StarlingNotAnnounced
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, reason: ipNotAllowed}
            exp_annotations: {summary: '2 Services or objects are not announced (ipNotAllowed)'}
      - {alertname: StarlingNotAnnounced, eval_time: 16m, exp_alerts: []}

  - name: a watch is lost; a missing CRD is no fault
    interval: 1m
    input_series:
      - {series: 'starling_kubernetes_watching{node="n1", kind="services"}', values: 1x4 0x9 1x5}
      - {series: 'starling_kubernetes_watching{node="n1", kind="ipaddresspools"}', values: 0x20}
    alert_rule_test:
      - {alertname: StarlingApiAway, eval_time: 9m, exp_alerts: []}
      - alertname: StarlingApiAway
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, kind: services}
            exp_annotations: {summary: 'n1 does not hear of changes of services'}
      - {alertname: StarlingApiAway, eval_time: 16m, exp_alerts: []}

  - name: objects are left out
    interval: 1m
    input_series:
      - {series: 'starling_kubernetes_left_out{node="n1", kind="services"}', values: 0x4 9x4 0x10}
    alert_rule_test:
      - {alertname: StarlingNoRoom, eval_time: 6m, exp_alerts: []}
      - alertname: StarlingNoRoom
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, kind: services}
            exp_annotations: {summary: 'n1 leaves out 9 services'}
      - {alertname: StarlingNoRoom, eval_time: 11m, exp_alerts: []}

  - name: the writer ends, until the Pod restarts
    interval: 1m
    input_series:
      - series: 'starling_kubernetes_writes_total{node="n1", kind="writer", result="ended"}'
        values: _x5 1x4 stale
      - series: 'starling_kubernetes_writes_total{node="n1", kind="status", result="written"}'
        values: 0+1x20
    alert_rule_test:
      - {alertname: StarlingWritesEnded, eval_time: 4m, exp_alerts: []}
      - alertname: StarlingWritesEnded
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, kind: writer, result: ended}
            exp_annotations: {summary: 'n1 writes nothing to the API server any more'}
      - {alertname: StarlingWritesEnded, eval_time: 11m, exp_alerts: []}

  - name: a speaker is isolated
    interval: 1m
    input_series:
      - {series: 'starling_state{node="n1", state="isolated"}', values: 0x4 1x4 0x10}
      - {series: 'starling_state{node="n1", state="active"}', values: 1x4 0x4 1x10}
    alert_rule_test:
      - {alertname: StarlingDoubtsItself, eval_time: 5m, exp_alerts: []}
      - alertname: StarlingDoubtsItself
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, state: isolated}
            exp_annotations: {summary: 'n1 has been isolated for a minute'}
      - {alertname: StarlingDoubtsItself, eval_time: 11m, exp_alerts: []}

  - name: problems with and without a peer come and go
    interval: 1m
    input_series:
      - series: 'starling_problems{node="n1", cause="clock_offset", peer="n2"}'
        values: _x5 1x4 stale
      - {series: 'starling_problems{node="n1", cause="link_dead"}', values: _x5 1x4 stale}
      - series: 'starling_problems{node="n1", cause="settings_differ", peer="n3"}'
        values: _x5 1x4 stale
    alert_rule_test:
      - {alertname: StarlingProblem, eval_time: 6m, exp_alerts: []}
      - alertname: StarlingProblem
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, cause: clock_offset, peer: n2}
            exp_annotations: {summary: 'n1 reports clock_offset (n2)'}
          - exp_labels: {severity: warning, node: n1, cause: link_dead}
            exp_annotations: {summary: 'n1 reports link_dead'}
      - {alertname: StarlingProblem, eval_time: 11m, exp_alerts: []}

  - name: the service lists differ
    interval: 1m
    input_series:
      - {series: 'starling_problems{node="n1", cause="link_dead"}', values: _x5 1x4 stale}
      - series: 'starling_problems{node="n1", cause="settings_differ", peer="n3"}'
        values: _x5 1x4 stale
    alert_rule_test:
      - {alertname: StarlingSettingsDiffer, eval_time: 6m, exp_alerts: []}
      - alertname: StarlingSettingsDiffer
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, cause: settings_differ, peer: n3}
            exp_annotations: {summary: 'n1 and n3 have different services'}
      - {alertname: StarlingSettingsDiffer, eval_time: 11m, exp_alerts: []}

  - name: a needed link fails; a spare port is no fault
    interval: 1m
    input_series:
      - {series: 'starling_link_usable{node="n1", link="eth0"}', values: 1x4 0x4 1x10}
      - {series: 'starling_link_needed{node="n1", link="eth0"}', values: 1x20}
      - {series: 'starling_link_usable{node="n1", link="eth1"}', values: 0x20}
      - {series: 'starling_link_needed{node="n1", link="eth1"}', values: 0x20}
    alert_rule_test:
      - {alertname: StarlingLinkUnusable, eval_time: 4m, exp_alerts: []}
      - alertname: StarlingLinkUnusable
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, link: eth0}
            exp_annotations: {summary: 'Link eth0 of n1 is not usable'}
      - {alertname: StarlingLinkUnusable, eval_time: 11m, exp_alerts: []}

  - name: speakers are suspected repeatedly
    interval: 1m
    input_series:
      - {series: 'starling_suspicions_total{node="n1"}', values: 0x19 2x4 8x30}
    alert_rule_test:
      - {alertname: StarlingFlapping, eval_time: 24m, exp_alerts: []}
      - alertname: StarlingFlapping
        eval_time: 26m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: 'Speakers are suspected again and again'}
      - {alertname: StarlingFlapping, eval_time: 42m, exp_alerts: []}

  - name: a failover is slow
    interval: 1m
    input_series:
      - series: 'starling_failover_duration_seconds_max{node="n1", cause="death"}'
        values: 0.2x4 1.5x2 0x10
      - {series: 'starling_failover_duration_seconds_max{node="n1", cause="drain"}', values: 2x20}
    alert_rule_test:
      - {alertname: StarlingSlowFailover, eval_time: 4m, exp_alerts: []}
      - alertname: StarlingSlowFailover
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, cause: death}
            exp_annotations: {summary: 'A failover to n1 took 1.5 s'}
      - {alertname: StarlingSlowFailover, eval_time: 9m, exp_alerts: []}

  - name: a queue overflows
    interval: 1m
    input_series:
      - {series: 'starling_lost_total{node="n1", kind="ForeignClaim"}', values: 0x14 40x20}
    alert_rule_test:
      - {alertname: StarlingOverloaded, eval_time: 14m, exp_alerts: []}
      - alertname: StarlingOverloaded
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, kind: ForeignClaim}
            exp_annotations: {summary: 'n1 has dropped ForeignClaim'}
      - {alertname: StarlingOverloaded, eval_time: 27m, exp_alerts: []}

  - name: the first burst creates the series
    interval: 1m
    input_series:
      - {series: 'starling_lost_total{node="n1", kind="ForeignClaim"}', values: _x15 40x20}
    alert_rule_test:
      - {alertname: StarlingOverloaded, eval_time: 14m, exp_alerts: []}
      - alertname: StarlingOverloaded
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, kind: ForeignClaim}
            exp_annotations: {summary: 'n1 has dropped ForeignClaim'}
      - alertname: StarlingOverloaded
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, kind: ForeignClaim}
            exp_annotations: {summary: 'n1 has dropped ForeignClaim'}
      - {alertname: StarlingOverloaded, eval_time: 27m, exp_alerts: []}

  - name: a gap in the scrapes does not repeat an old burst
    interval: 1m
    input_series:
      - {series: 'starling_lost_total{node="n1", kind="ForeignClaim"}', values: 40x19 _x20 40x10}
    alert_rule_test:
      - {alertname: StarlingOverloaded, eval_time: 15m, exp_alerts: []}
      - {alertname: StarlingOverloaded, eval_time: 42m, exp_alerts: []}

  - name: a speaker is short of CPU
    interval: 1m
    input_series:
      - {series: 'starling_strained{node="n1"}', values: 0x4 1x14 0x5}
    alert_rule_test:
      - {alertname: StarlingStrained, eval_time: 14m, exp_alerts: []}
      - alertname: StarlingStrained
        eval_time: 17m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1}
            exp_annotations: {summary: 'n1 is short of processor time'}
      - {alertname: StarlingStrained, eval_time: 21m, exp_alerts: []}

  - name: a peer has another key
    interval: 1m
    input_series:
      - series: 'starling_datagrams_dropped_total{node="n1", reason="unknown_key"}'
        values: 0x4 0+60x10 600x10
    alert_rule_test:
      - {alertname: StarlingWrongKey, eval_time: 9m, exp_alerts: []}
      - alertname: StarlingWrongKey
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, reason: unknown_key}
            exp_annotations: {summary: 'n1 hears datagrams under a key that it does not hold'}
      - {alertname: StarlingWrongKey, eval_time: 22m, exp_alerts: []}

  - name: datagrams are forged; a few replays are no fault
    interval: 1m
    input_series:
      - series: 'starling_datagrams_dropped_total{node="n1", reason="bad_tag"}'
        values: 0x4 0+600x10 6000x10
      - {series: 'starling_datagrams_dropped_total{node="n1", reason="replay"}', values: 0+6x25}
    alert_rule_test:
      - {alertname: StarlingForgedDatagrams, eval_time: 9m, exp_alerts: []}
      - alertname: StarlingForgedDatagrams
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, reason: bad_tag}
            exp_annotations: {summary: 'n1 refuses datagrams (bad_tag)'}
      - {alertname: StarlingForgedDatagrams, eval_time: 22m, exp_alerts: []}

  - name: a clock is off
    interval: 1m
    input_series:
      - series: 'starling_problems{node="n1", cause="clock_offset", peer="n2"}'
        values: 0x4 1x10 0x10
    alert_rule_test:
      - {alertname: StarlingClocksDiffer, eval_time: 9m, exp_alerts: []}
      - alertname: StarlingClocksDiffer
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, cause: clock_offset, peer: n2}
            exp_annotations: {summary: 'A clock is more than a minute off the clock of n1'}
      - {alertname: StarlingClocksDiffer, eval_time: 22m, exp_alerts: []}

  - name: a member lags in a rotation, and then catches up
    interval: 1m
    input_series:
      - {series: 'starling_view_members{node="n1"}', values: 3x60}
      - {series: 'starling_key_holders{node="n1", key_id="old"}', values: 3x4 2x19 1x9 stale}
      - {series: 'starling_key_holders{node="n1", key_id="new"}', values: _x5 2x19 3x35}
    alert_rule_test:
      - {alertname: StarlingKeyLag, eval_time: 19m, exp_alerts: []}
      - alertname: StarlingKeyLag
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, key_id: old}
            exp_annotations: {summary: 'Not every member holds key old'}
          - exp_labels: {severity: warning, node: n1, key_id: new}
            exp_annotations: {summary: 'Not every member holds key new'}
      - {alertname: StarlingKeyLag, eval_time: 26m, exp_alerts: []}
      - {alertname: StarlingKeyLag, eval_time: 60m, exp_alerts: []}

  - name: a finished rotation is quiet, also with an old key listed or left at 0
    interval: 1m
    input_series:
      - {series: 'starling_view_members{node="n1"}', values: 3x60}
      - {series: 'starling_key_holders{node="n1", key_id="new"}', values: 3x60}
      - {series: 'starling_key_holders{node="n1", key_id="listed"}', values: 1x60}
      - {series: 'starling_key_holders{node="n1", key_id="dropped"}', values: 0x60}
      - {series: 'starling_view_members{node="n2"}', values: 3x60}
      - {series: 'starling_key_holders{node="n2", key_id="new"}', values: 3x60}
    alert_rule_test:
      - {alertname: StarlingKeyLag, eval_time: 30m, exp_alerts: []}
      - {alertname: StarlingKeyLag, eval_time: 60m, exp_alerts: []}

  - name: a configuration is refused
    interval: 1m
    input_series:
      - {series: 'starling_config_refused{node="n1"}', values: 0x4 1x4 0x10}
    alert_rule_test:
      - {alertname: StarlingConfigRefused, eval_time: 4m, exp_alerts: []}
      - alertname: StarlingConfigRefused
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1}
            exp_annotations: {summary: 'n1 refuses its configuration'}
      - {alertname: StarlingConfigRefused, eval_time: 11m, exp_alerts: []}

  - name: a health check fails briefly, and then for long
    interval: 1m
    input_series:
      - {series: 'starling_check_passing{node="n1", service="web", check="front"}', values: 1 0 1 1 0x5 1x5}
    alert_rule_test:
      - {alertname: StarlingCheckFailing, eval_time: 1m, exp_alerts: []}
      - alertname: StarlingCheckFailing
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, service: web, check: front}
            exp_annotations: {summary: 'Check front of web fails on n1'}
      - {alertname: StarlingCheckFailing, eval_time: 12m, exp_alerts: []}

  - name: a switchover, and then a second primary
    interval: 1m
    input_series:
      - {series: 'starling_service_primary{node="n1", service="db"}', values: 1 1 0 0 1x3 0x2}
      - {series: 'starling_service_primary{node="n2", service="db"}', values: 0 1 1 1 1x6}
    alert_rule_test:
      - {alertname: StarlingSeveralPrimaries, eval_time: 3m, exp_alerts: []}
      - alertname: StarlingSeveralPrimaries
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, service: db}
            exp_annotations: {summary: 'db has 2 primaries'}
      - {alertname: StarlingSeveralPrimaries, eval_time: 9m, exp_alerts: []}

  - name: the application dies on the owner, then on its successor, and returns
    interval: 1m
    input_series:
      - {series: 'starling_service_down{node="n1", service="web"}', values: 0 1 stale _x7 0x5}
      - {series: 'starling_service_down{node="n2", service="web"}', values: _x2 0x2 1x4 stale}
      - {series: 'starling_service_down{node="n1", service="mail"}', values: 0x15}
    alert_rule_test:
      - {alertname: StarlingServiceDown, eval_time: 2m, exp_alerts: []}
      - {alertname: StarlingServiceDown, eval_time: 5m, exp_alerts: []}
      - alertname: StarlingServiceDown
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, service: web}
            exp_annotations: {summary: 'No node can serve web'}
      - {alertname: StarlingServiceDown, eval_time: 11m, exp_alerts: []}

  - name: one of two nodes that route a service is enough, but not one of another cluster
    interval: 1m
    input_series:
      - {series: 'starling_service_down{namespace="a", node="n1", service="dns"}', values: 1x5}
      - {series: 'starling_service_down{namespace="a", node="n2", service="dns"}', values: 0x5}
      - {series: 'starling_service_down{namespace="b", node="n1", service="dns"}', values: 1x5}
    alert_rule_test:
      - alertname: StarlingServiceDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: b, service: dns}
            exp_annotations: {summary: 'No node can serve dns'}

  - name: a command fails
    interval: 1m
    input_series:
      - {series: 'starling_command_failed{node="n1", service="web", command="onClaim"}', values: 0x4 1x4 0x10}
    alert_rule_test:
      - alertname: StarlingCommandFailed
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, service: web, command: onClaim}
            exp_annotations: {summary: 'onClaim of web has failed on n1'}
      - {alertname: StarlingCommandFailed, eval_time: 11m, exp_alerts: []}

  - name: a BGP session is down, which is no second alert as a problem
    interval: 1m
    input_series:
      - {series: 'starling_bgp_session_up{node="n1", peer="192.0.2.1"}', values: 1x4 0x4 1x10}
      - {series: 'starling_problems{node="n1", cause="bgp_session_down", peer="192.0.2.1"}', values: _x5 1x4 stale}
    alert_rule_test:
      - {alertname: StarlingBgpSessionDown, eval_time: 6m, exp_alerts: []}
      - alertname: StarlingBgpSessionDown
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, peer: 192.0.2.1}
            exp_annotations: {summary: 'The BGP session of n1 with 192.0.2.1 is down'}
      - {alertname: StarlingProblem, eval_time: 8m, exp_alerts: []}
      - {alertname: StarlingBgpSessionDown, eval_time: 11m, exp_alerts: []}

  - name: a BFD session is down, other than by this node's will or with its BGP session
    interval: 1m
    input_series:
      - {series: 'starling_bfd_session_up{node="n1", peer="192.0.2.1"}', values: 1x4 0x4 1x10}
      - {series: 'starling_bfd_session_up{node="n2", peer="192.0.2.1"}', values: 0x20}
      - {series: 'starling_bfd_session_shutdown{node="n2", peer="192.0.2.1"}', values: 1x20}
      - {series: 'starling_bfd_session_up{node="n3", peer="192.0.2.1"}', values: 0x20}
      - {series: 'starling_bgp_session_up{node="n3", peer="192.0.2.1"}', values: 0x20}
    alert_rule_test:
      - {alertname: StarlingBfdSessionDown, eval_time: 6m, exp_alerts: []}
      - alertname: StarlingBfdSessionDown
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, peer: 192.0.2.1}
            exp_annotations: {summary: 'The BFD session of n1 with 192.0.2.1 is down'}
      - {alertname: StarlingBfdSessionDown, eval_time: 11m, exp_alerts: []}

  - name: a BGP session drops again and again
    interval: 1m
    input_series:
      - {series: 'starling_bgp_session_drops_total{node="n1", peer="192.0.2.1"}', values: 0x14 1+1x5 6x30}
      - {series: 'starling_bgp_session_drops_total{node="n2", peer="192.0.2.1"}', values: 0x14 1x36}
    alert_rule_test:
      - {alertname: StarlingBgpFlapping, eval_time: 16m, exp_alerts: []}
      - alertname: StarlingBgpFlapping
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, peer: 192.0.2.1}
            exp_annotations: {summary: 'The BGP session of n1 with 192.0.2.1 drops repeatedly'}
      - {alertname: StarlingBgpFlapping, eval_time: 40m, exp_alerts: []}

  - name: no node announces an IP to a router
    interval: 1m
    input_series:
      - {series: 'starling_bgp_ip_announced{node="n1", service="web", ip="198.51.100.1"}', values: 1x4 0x4 1x10}
      - {series: 'starling_bgp_ip_announced{node="n2", service="web", ip="198.51.100.1"}', values: 0x20}
      - {series: 'starling_bgp_ip_announced{node="n2", service="db", ip="198.51.100.2"}', values: 1x20}
    alert_rule_test:
      - {alertname: StarlingNoRoute, eval_time: 4m, exp_alerts: []}
      - alertname: StarlingNoRoute
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, ip: 198.51.100.1}
            exp_annotations: {summary: 'No node announces 198.51.100.1 to a router'}
      - {alertname: StarlingNoRoute, eval_time: 11m, exp_alerts: []}

  - name: no speaker assigns
    interval: 1m
    input_series:
      - {series: 'starling_allocator_active{node="n1"}', values: 1x4 0x9 1x9}
      - {series: 'starling_allocator_active{node="n2"}', values: 0x24}
    alert_rule_test:
      - {alertname: StarlingAllocatorWaiting, eval_time: 8m, exp_alerts: []}
      - alertname: StarlingAllocatorWaiting
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: 'No speaker leads the assignment of IPs'}
      - {alertname: StarlingAllocatorWaiting, eval_time: 16m, exp_alerts: []}

  - name: the allocator's requests fail once, and later for long
    interval: 1m
    input_series:
      - {series: 'starling_allocator_failed_requests_total{node="n1"}', values: 0 0 1x17 2+2x15 32x15}
    alert_rule_test:
      - {alertname: StarlingAllocatorFailing, eval_time: 13m, exp_alerts: []}
      - {alertname: StarlingAllocatorFailing, eval_time: 28m, exp_alerts: []}
      - alertname: StarlingAllocatorFailing
        eval_time: 33m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: 'Requests of the allocator keep failing'}
      - {alertname: StarlingAllocatorFailing, eval_time: 45m, exp_alerts: []}

  - name: Services stay pending while the leader changes
    interval: 1m
    input_series:
      - {series: 'starling_allocator_pending_services{node="n1", cause="noAddress"}', values: 0x4 2x2 stale}
      - {series: 'starling_allocator_pending_services{node="n2", cause="noAddress"}', values: _x7 2x6 0x9}
      - {series: 'starling_allocator_pending_services{node="n2", cause="foreign"}', values: 5x24}
    alert_rule_test:
      - {alertname: StarlingServicePending, eval_time: 8m, exp_alerts: []}
      - alertname: StarlingServicePending
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: '2 Services have no IP'}
      - {alertname: StarlingServicePending, eval_time: 16m, exp_alerts: []}

  - name: a pool fills up, and then grows
    interval: 1m
    input_series:
      - {series: 'starling_pool_addresses{node="n1", pool="lan", family="ipv4"}', values: 20x34 40x9}
      - {series: 'starling_pool_addresses_in_use{node="n1", pool="lan", family="ipv4"}', values: 16x4 17x19 20x19}
      - {series: 'starling_pool_addresses{node="n1", pool="one", family="ipv4"}', values: 1x44}
      - {series: 'starling_pool_addresses_in_use{node="n1", pool="one", family="ipv4"}', values: 1x44}
    alert_rule_test:
      - {alertname: StarlingPoolNearlyExhausted, eval_time: 18m, exp_alerts: []}
      - alertname: StarlingPoolNearlyExhausted
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: warning, pool: lan, family: ipv4}
            exp_annotations: {summary: 'Pool lan has few free ipv4 addresses'}
      - {alertname: StarlingPoolNearlyExhausted, eval_time: 27m, exp_alerts: []}
      - {alertname: StarlingPoolExhausted, eval_time: 28m, exp_alerts: []}
      - alertname: StarlingPoolExhausted
        eval_time: 32m
        exp_alerts:
          - exp_labels: {severity: warning, pool: lan, family: ipv4}
            exp_annotations: {summary: 'Pool lan has no free ipv4 address'}
      - {alertname: StarlingPoolExhausted, eval_time: 37m, exp_alerts: []}

  - name: a pool is faulty, which raises one alert
    interval: 1m
    input_series:
      - {series: 'starling_pool_faulty{node="n1", pool="lan"}', values: 0x4 1x4 0x9}
      - {series: 'starling_problems{node="n1", cause="pool_faulty"}', values: _x5 1x4 stale}
    alert_rule_test:
      - {alertname: StarlingPoolFaulty, eval_time: 6m, exp_alerts: []}
      - alertname: StarlingPoolFaulty
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, pool: lan}
            exp_annotations: {summary: 'Pool lan is faulty'}
      - {alertname: StarlingPoolFaulty, eval_time: 11m, exp_alerts: []}
      - {alertname: StarlingProblem, eval_time: 8m, exp_alerts: []}

  - name: another allocator contests a Service
    interval: 1m
    input_series:
      - {series: 'starling_allocator_findings{node="n1", cause="contested"}', values: 0x4 1x9 0x9}
      - {series: 'starling_allocator_findings{node="n1", cause="foreign"}', values: 3x24}
    alert_rule_test:
      - {alertname: StarlingAllocatorContested, eval_time: 4m, exp_alerts: []}
      - alertname: StarlingAllocatorContested
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: 'Another allocator overwrites the IPs of 1 Services'}
      - {alertname: StarlingAllocatorContested, eval_time: 16m, exp_alerts: []}

  - name: IPs are kept for longer than the wait before a renumbering
    interval: 1m
    input_series:
      - {series: 'starling_allocator_findings{node="n1", cause="kept"}', values: 0x4 3x9 0x9}
    alert_rule_test:
      - {alertname: StarlingIpKept, eval_time: 9m, exp_alerts: []}
      - alertname: StarlingIpKept
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: '3 Services keep an IP that the pools do not allow'}
      - {alertname: StarlingIpKept, eval_time: 16m, exp_alerts: []}

  - name: a marked Pod stays not ready after its node is back
    interval: 1m
    input_series:
      - {series: 'starling_dead_node_marks_after_return{node="n1", peer="n2"}', values: 0x9 2x4 0x9}
      - {series: 'starling_dead_node_marks_after_return{node="n1", peer="n3"}', values: 0x9 1 0x13}
    alert_rule_test:
      - {alertname: StarlingMarkOutlivesReturn, eval_time: 10m, exp_alerts: []}
      - alertname: StarlingMarkOutlivesReturn
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, peer: n2}
            exp_annotations: {summary: 'n2 is back, but 2 of its marked Pods are not ready'}
      - {alertname: StarlingMarkOutlivesReturn, eval_time: 16m, exp_alerts: []}
