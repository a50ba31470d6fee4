package dev.starling.kube.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Owners;
import dev.starling.core.Plan;
import dev.starling.ipam.AllocatorRole;
import dev.starling.ipam.model.NodeNetwork;
import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.kube.assign.json.PoolSpec;
import dev.starling.kube.plan.ClusterRules;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AssignFeedTest {
  private static final String SETTINGS =
      """
      keyFile: /key
      kubernetes:
        namespace: starling-system
        assign: true
        pools:
          - name: lan
            addresses: [192.0.2.100-192.0.2.120]
            autoAssign: false
            avoidBuggyIPs: true
            serviceAllocation:
              priority: 3
              namespaces: [shop]
              serviceSelectors: [{matchLabels: {tier: web}}]
      """;

  private final AssignFeed feed =
      new AssignFeed(config(), () -> NodeNetwork.UNKNOWN, _ -> Map.of());

  private static SpeakerSettings config() {
    ConfigFile.Reading reading =
        ConfigFile.read(SETTINGS.getBytes(UTF_8), new Surroundings("n1", "192.0.2.1", null));
    return Objects.requireNonNull(reading.config(), reading.faults().toString());
  }

  private void install(boolean leader, String... oldestFirst) {
    List<MemberId> members = Stream.of(oldestFirst).map(node -> MemberId.of(node, 1)).toList();
    feed.viewInstalled(new View(new ViewId(members.getFirst(), 1), members, List.of()));
    var nodes = new TreeSet<>(List.of(oldestFirst));
    feed.ownersChanged(
        new Owners(
            new TreeMap<>(), new TreeSet<>(), new Plan(nodes, List.of()), nodes, leader, Set.of()));
  }

  @Test
  void onlyTheTwoOldestMembersHaveARole() {
    assertThat(feed.role()).isEqualTo(AllocatorRole.NONE);
    assertThat(feed.leaderNode()).isEmpty();
    install(false, "n3", "n2", "n1");
    assertThat(feed.role()).isEqualTo(AllocatorRole.NONE);
    assertThat(feed.leaderNode()).isEqualTo("n3");
    install(false, "n2", "n1");
    assertThat(feed.role()).isEqualTo(AllocatorRole.STANDBY);
    install(true, "n1", "n3");
    assertThat(feed.role()).isEqualTo(AllocatorRole.LEADER);
    assertThat(feed.status().waitingFor()).contains("no connection");
  }

  @Test
  void aPoolOfTheSettingsKeepsEveryField() {
    var selector = new LabelSelector(new TreeMap<>(Map.of("tier", "web")), List.of());
    var scope = new PoolSpec.Allocation(3, List.of("shop"), List.of(), List.of(selector));
    assertThat(ClusterRules.pools(config()))
        .containsExactly(
            new PoolSpec("lan", "", List.of("192.0.2.100-192.0.2.120"), false, true, scope, ""));
  }
}
