package dev.starling.speaker.apps.health;

import dev.starling.speaker.core.placement.ServiceHealth;
import java.util.LinkedHashMap;
import java.util.Map;

/** One check of one service, for the status and the metrics. */
public record CheckStatus(String service, String name, ServiceHealth onFailure, CheckState state) {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** Returns the fields of the JSON status. */
  public Map<String, Object> fields(long nowNanos) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("service", service);
    fields.put("name", name);
    fields.put("state", state.verdict().state().word());
    fields.put("ageMillis", (nowNanos - state.sinceNanos()) / NANOS_PER_MILLI);
    fields.put("onFailure", onFailure == ServiceHealth.EXCLUDED ? "exclude" : "demote");
    fields.put("passes", state.passes());
    fields.put("failures", state.failures());
    fields.put("tookMillis", state.tookNanos() / NANOS_PER_MILLI);
    fields.put("lastError", state.lastError());
    long errorAge = (nowNanos - state.lastErrorNanos()) / NANOS_PER_MILLI;
    fields.put("lastErrorAgoMillis", state.failures() == 0 ? -1L : errorAge);
    return fields;
  }
}
