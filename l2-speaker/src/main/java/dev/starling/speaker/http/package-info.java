/**
 * What a running speaker tells over HTTP: {@code /healthz}, {@code /readyz}, {@code /status} and
 * {@code /metrics}. It reads through suppliers, decides nothing and changes nothing.
 *
 * <p>A browser that asks for {@code /} gets the status page, whose files are in the resource folder
 * {@code page}.
 *
 * <p>{@code /healthz} and {@code /readyz} answer 200 {@code ok}, or 503 and one reason a line.
 *
 * <p>{@code /status} is one JSON object. Names are stable: new ones may come, none changes its
 * meaning. Ages and durations are milliseconds.
 *
 * <pre>{@code
 * version, uptimeMillis, time (ISO 8601), node
 * state        {name, ageMillis, why}
 * majority, expected, witnessed
 * problems     [{cause, peer (or empty), message, remedy}]
 * warnings     like problems, but without an alert; only if there are any
 * restarts     [{node, planned, remainingMillis, ips, answering}]; only during a restart grace
 * permit       {held, remainingMillis (null: without end)}
 * view         null or {epoch, ageMillis, members [{node, member, self, known, settled, draining,
 *              usableLinks []}]}
 * links        [{name, present, up, carrier, usable, mac (or null), index, witness (whether there
 *              is one to ask), obstacle (why it is not captured though it is up, or empty),
 *              reaches (witness, peer or none; null if not checked), dead}]
 * ips          [{ip, service, policy, owner (or null), owned, answering, silence (or null),
 *              candidates [], excluded {node: reason}, links [], sinceMillis, and on hosts
 *              address (the setting), addressOn [] (this host's links that have the IP)}]
 * bgp          only with BGP or static BFD: {localAs, routerId (both null without a peer),
 *              listenPort, converged, refused [], daemons [{name, connected, version, error,
 *              restarts}], peers [{name, address, origin, state, established, uptimeMillis,
 *              prefixesSent, drops, lastError, bfd (null or {state, uptimeMillis, diagnostic}),
 *              settings {name: {value, source}}}], serving, staticBfd [{address, source, multihop,
 *              profile, state, uptimeMillis, diagnostic}], fastWithdrawal {state (off, waiting or
 *              active), waitingFor [], med}, rejectedCount, rejected [{object, reason, detail,
 *              fault}], routes [{ip, service, announced, delivered (over a session that is up),
 *              reason (or empty), why, prefixes [], static, peers []}]}
 * assignment   only with kubernetes.assign: {role (leader, standby or none), waitingFor (or empty),
 *              leader (a node, or empty), namespace, podSelector, assignments, withdrawals,
 *              failedRequests, and filled on the leader: pools [{name, assignedIPv4, availableIPv4,
 *              assignedIPv6, availableIPv6, fault (or empty)}], pendingCount, findingCount,
 *              findings [{service, cause, pending, message}] (at most 200, pending first)}
 * checks       only with health checks: [{service, name, state (untested, passing, failing,
 *              standby or starting),
 *              ageMillis, onFailure, passes, failures, tookMillis, lastError (or empty),
 *              lastErrorAgoMillis (or -1)}]
 * commands     only with commands: [{service, command (onClaim or onRelease), state (not-run,
 *              running, succeeded or failed), ageMillis, reason, successes, failures, error}]
 * failovers    [{cause, from, to, epoch, ips [], ipCount, agoMillis (or null), totalMillis (or
 *              null), phases [{name, millis}]}], newest last
 * membership   what the membership tells: keys by id, datagrams by reason, capabilities [{name,
 *              active, waitingFor []}]
 * kubernetes   only with a cluster: {synced, connected, snapshots, problem (why this speaker takes
 *              no part, or empty), kinds [{name, state, since (ISO 8601), objects, lists, watches,
 *              lastError}], requests {verb: count}, writes {attempts {kind/result: count}, dropped
 *              {reason: count}, waiting, failing, lastError, rotation}, notAnnouncedCount,
 *              notAnnounced [{what, reason, detail}]}
 * config       {file, loadedAt (ISO 8601), good, faults []}
 * }</pre>
 */
@NullMarked
package dev.starling.speaker.http;

import org.jspecify.annotations.NullMarked;
