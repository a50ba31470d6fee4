package dev.starling.ipam;

import static dev.starling.ipam.Draft.ips;
import static dev.starling.ipam.Draft.service;
import static dev.starling.ipam.TestPools.pool;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.EventNotice;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One allocator on a segment with other hosts. */
class FreeAddressProbesTest {
  private final ApiServerModel server = new ApiServerModel();
  private final Watcher speaker;
  private long now;

  FreeAddressProbesTest() {
    server.hasSegment = true;
    server.pools(pool("lan", "10.0.0.1-10.0.15.255"));
    speaker = new Watcher(server, AllocatorRole.LEADER, 0);
  }

  private void run(int seconds) {
    now = speaker.runUntil(now, now + seconds * 1_000_000_000L, server::serve);
  }

  private Draft assign(Draft service) {
    server.create(service);
    run(0);
    return service;
  }

  private void occupy(String ip) {
    server.hosts.put(ServiceIp.of(ip), "a printer");
  }

  private long probes() {
    return server.requests.stream().filter(Request.Probe.class::isInstance).count();
  }

  private List<String> warnings() {
    return server.notices.stream().filter(EventNotice::warning).map(EventNotice::message).toList();
  }

  @Test
  void aRunOfHostsIsSkippedInFewProbesAndThenNothingIsDue() {
    IntStream.rangeClosed(1, 100).forEach(host -> occupy("10.0.0." + host));

    assertThat(assign(service("web")).ips).isEqualTo(ips("10.0.0.101"));

    run(60);
    assertThat(probes()).isLessThan(20);
    assertThat(warnings()).isEmpty();
    assertThat(speaker.allocator.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aRequestedAddressInUseIsAssignedWithAWarning() {
    occupy("10.0.0.7");

    assertThat(assign(service("web").requesting("10.0.0.7")).ips).isEqualTo(ips("10.0.0.7"));
    assertThat(warnings()).singleElement().asString().contains("10.0.0.7", "a printer");
  }

  @Test
  void aServiceWaitsForTheLastAddressUntilItsHostHasGone() {
    server.pools(pool("lan", "10.0.0.1"));
    occupy("10.0.0.1");
    Draft web = assign(service("web"));
    run(600);
    assertThat(web.ips).isEmpty();
    assertThat(warnings()).singleElement().asString().contains("10.0.0.1 (a printer)");

    server.hosts.clear();
    run(30);

    assertThat(web.ips).isEqualTo(ips("10.0.0.1"));
  }

  @Test
  void theSpeakerOfASharedOrFreedAddressIsNoOtherHost() {
    Draft web = assign(service("web").sharing("k", 80));
    server.hosts.put(web.ips.getFirst(), "a speaker that lags");
    run(60);
    Draft tls = assign(service("tls").sharing("k", 443));
    assertThat(tls.ips).isEqualTo(web.ips);

    server.delete(web.key());
    server.delete(tls.key());

    assertThat(assign(service("web")).ips).isEqualTo(web.ips);
    assertThat(warnings()).isEmpty();
  }

  @Test
  void aBurstSharesItsProbes() {
    IntStream.range(0, 1_000).forEach(i -> server.create(service("s" + i)));
    run(0);

    assertThat(server.list()).noneMatch(service -> service.ips().isEmpty());
    assertThat(probes()).isEqualTo(8);
  }

  @Test
  void aFailedProbeStopsNothing() {
    Draft web = service("web");
    server.create(web);

    speaker.runUntil(
        0,
        0,
        it -> it instanceof Request.Probe ? new Reply.Failed("no link", 0) : server.serve(it));

    assertThat(web.ips).isEqualTo(ips("10.0.0.1"));
  }
}
