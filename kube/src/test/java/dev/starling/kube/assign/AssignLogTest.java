package dev.starling.kube.assign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.AllocatorRole;
import dev.starling.ipam.AllocatorStatus;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.kube.CapturedLog;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The events and their fields are released: add some, and rename none. */
class AssignLogTest {
  @Test
  void eachEventHasItsFields() {
    var service = new Claim.Holder(new ServiceKey("shop", "web"), "uid", 1);
    var write =
        new Request.WriteStatus(service, List.of(ServiceIp.of("192.0.2.2")), "lan", false, "");
    try (var captured = new CapturedLog(Assigner.class)) {
      var log = new AssignLog();
      log.status(status("a reason"));
      log.status(status(""));
      log.status(status(""));
      log.written(write, List.of(ServiceIp.of("192.0.2.1")));

      assertThat(captured.fields())
          .map(fields -> fields.replace("\"", ""))
          .containsExactly(
              "[event=assign-waiting, role=leader, reason=a reason]",
              "[event=assign-active, role=leader]",
              "[event=ip-withdrawn, service=shop/web, ip=192.0.2.1]",
              "[event=ip-assigned, service=shop/web, ip=192.0.2.2, pool=lan]");
    }
  }

  private static AllocatorStatus status(String waitingFor) {
    return new AllocatorStatus(
        AllocatorRole.LEADER,
        waitingFor,
        false,
        new TreeMap<>(),
        new TreeMap<>(),
        List.of(),
        0,
        0,
        0);
  }
}
