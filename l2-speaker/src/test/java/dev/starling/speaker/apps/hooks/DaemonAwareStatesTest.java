package dev.starling.speaker.apps.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.HostState;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DaemonAwareStatesTest implements ReportedStates {
  private final Map<String, HostState> stored = new HashMap<>();
  private boolean daemons = true;
  private final DaemonAwareStates states = new DaemonAwareStates(this, () -> daemons);

  @Test
  void onlyTheNextSpeakerRepeatsAReportThatHasLeftADaemon() {
    states.put("web", HostState.OWNER);
    states.beforeExit();

    assertThat(states.get("web")).isEqualTo(HostState.OWNER);
    assertThat(get("web")).isEqualTo(HostState.STOPPED);
  }

  @Test
  void aProcessThatHasEndedBeforeTheRestartRepeatsNothing() {
    states.put("web", HostState.OWNER);
    states.put("mail", HostState.OWNER);
    daemons = false;
    states.put("mail", HostState.STANDBY);
    states.beforeExit();

    assertThat(stored).isEqualTo(Map.of("web", HostState.OWNER, "mail", HostState.STANDBY));
  }

  @Override
  public HostState get(String service) {
    return stored.getOrDefault(service, HostState.STOPPED);
  }

  @Override
  public void put(String service, HostState state) {
    stored.put(service, state);
  }
}
