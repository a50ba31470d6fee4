package dev.starling.kube.assign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.inputs.ApiStatus;
import org.junit.jupiter.api.Test;

class RefusalsTest {
  @Test
  void onlyTheApiServersOwnSentenceProvesThatAnObjectIsGone() {
    assertThat(Refusals.isMissingObject(new ApiStatus(404, "services \"web\" not found", 0)))
        .isTrue();
    assertThat(Refusals.isMissingObject(new ApiStatus(404, "404 page not found", 0))).isFalse();
  }

  @Test
  void aQuotaIsNoMissingRight() {
    String start = "403 leases.coordination.k8s.io \"starling-ip-c0000201\" is forbidden: ";
    assertThat(Refusals.lacksRight(start + "User \"speaker\" cannot get")).isTrue();
    assertThat(Refusals.lacksRight(start + "exceeded quota: leases")).isFalse();
  }
}
