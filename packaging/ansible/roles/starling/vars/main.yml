---
starling_old: "{{ starling_before.stdout | default('{}', true) | from_json }}"
starling_new: "{{ starling_after.stdout | default('{}', true) | from_json }}"

# What has got worse on this host, as text; empty if nothing has. The cluster's verdict will not do:
# a first host lacks its peers, and a change may repair an outage. A new service or IP cannot get worse.
starling_worse: >-
  {%- set found = [] -%}
  {%- set old = starling_old -%}
  {%- set new = starling_new -%}
  {%- if starling_after.rc != 0 or new.state.name == 'SETTLING' -%}
    {%- set _ = found.append('the speaker is not ready') -%}
  {%- elif not new.config.good -%}
    {%- set _ = found.append('the speaker refuses its files') -%}
  {%- elif old -%}
    {%- if new.view.members | length < [old.view.members | default([]) | length, new.expected] | min -%}
      {%- set _ = found.append('the speaker has lost a peer') -%}
    {%- endif -%}
    {%- set known = (old.ips + old.checks | default([])) | map(attribute='service') | unique | list -%}
    {%- for kind, bad in [['checks', ['failing', 'untested', 'starting']], ['commands', ['failed']]] -%}
      {%- set before = old[kind] | default([]) | selectattr('state', 'in', bad) | map(attribute='service') | list -%}
      {%- set after = new[kind] | default([]) | selectattr('state', 'in', bad) | map(attribute='service') | list -%}
      {%- for service in known if after.count(service) > before.count(service) -%}
        {%- set _ = found.append('more ' ~ kind ~ ' of ' ~ service ~ ' fail') -%}
      {%- endfor -%}
    {%- endfor -%}
    {%- set were = dict(old.ips | map(attribute='ip') | zip(old.ips)) -%}
    {%- for ip in new.ips if ip.ip in were -%}
      {%- set reason = ip.excluded.get(new.node, '') -%}
      {%- if old.node in were[ip.ip].candidates and reason not in ['', 'NODE_NOT_LISTED', 'DRAINING'] -%}
        {%- set _ = found.append('this host cannot own ' ~ ip.ip ~ ' (' ~ reason ~ ')') -%}
      {%- elif were[ip.ip].owner and not ip.owner -%}
        {%- set _ = found.append(ip.ip ~ ' has no owner') -%}
      {%- endif -%}
    {%- endfor -%}
    {%- set causes = (old.problems + old.warnings | default([])) | map(attribute='cause') | list -%}
    {%- for problem in new.problems + new.warnings | default([]) if problem.cause not in causes
        and problem.cause in ['address_missing', 'address_denied', 'address_failed', 'address_unsafe'] -%}
      {%- set _ = found.append(problem.cause) -%}
    {%- endfor -%}
  {%- endif -%}
  {{ found[:10] | join('; ') }}
