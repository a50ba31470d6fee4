package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.balance.buckets.BalanceStatus.LeftOut;
import dev.starling.core.step.problems.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose policy passes every probe keeps its share only while it serves real clients. */
class ClientPolicySimTest {
  private static void simulate(BiConsumer<BalancedCluster, SimHandshakes> history) {
    BalancedCluster.simulate(
        1_000,
        2,
        4,
        run -> {
          run.placed.prefer.replaceAll(_ -> List.of("n1"));
          run.placed.failback = Duration.ZERO;
          run.startAll();
          history.accept(run, new SimHandshakes(run.cluster, run.ips.getFirst()));
        });
  }

  private static Set<Integer> servers(BalancedCluster run) {
    return run.tcp.buckets.shares(run.ips.getFirst(), 0).keySet();
  }

  private static List<String> problems(BalancedCluster run) {
    return run.cluster.nodes.getFirst().speaker.diagnosis().problems().stream()
        .map(Problem::cause)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOwnerServesAloneIfNoOtherNodeAdmitsTheClients(boolean byClient) {
    simulate(
        (run, clients) -> {
          clients.byClient = byClient;
          clients.clients = byClient ? 250 : 1;
          clients.refuses = (host, _) -> host != 0;
          run.talk(4_500);
          assertThat(servers(run)).containsExactly(0);
          int failed = clients.failed;
          run.cluster.runMillis(11_000);
          assertThat(clients.failed).isEqualTo(failed);
          assertThat(problems(run)).containsOnly("balance_clients_fail");
          run.expectDelivered();
        });
  }

  @Test
  void aNodeThatRefusesOneClientIsTriedAgainAtGrowingIntervals() {
    simulate(
        (run, clients) -> {
          clients.refuses = (host, client) -> host == 1 && client == 0;
          awaitSuspension(run);
          run.cluster.runMillis(58_000);
          assertThat(run.status().leftOut()).isEqualTo(Map.of("n2", LeftOut.CLIENTS_FAIL));
          run.cluster.runMillis(2_000);
          assertThat(servers(run)).contains(1);

          awaitSuspension(run);
          clients.refuses = (_, _) -> false;
          run.cluster.runMillis(118_000);
          assertThat(servers(run)).doesNotContain(1);
          run.cluster.runMillis(3_000);
          run.expectServers(run.alive());
          assertThat(problems(run)).isEmpty();
        });
  }

  private static void awaitSuspension(BalancedCluster run) {
    for (int tenths = 0; tenths < 150 && servers(run).contains(1); tenths++) {
      run.cluster.runMillis(100);
    }
    assertThat(servers(run)).doesNotContain(1).hasSize(run.placed.size - 1);
  }

  @Test
  void failuresThatAreNotANodesOwnCostNoShare() {
    simulate(
        (run, clients) -> {
          // Scanners, then an outage of the application, then a short one of a single node.
          clients.clients = 40;
          clients.refuses = (_, client) -> client > 3;
          run.cluster.runMillis(20_000);
          clients.refuses = (_, _) -> true;
          run.cluster.runMillis(5_000);
          clients.refuses = (_, _) -> false;
          run.cluster.runMillis(1_000);
          clients.refuses = (host, _) -> host == 1;
          run.cluster.runMillis(2_000);
          // A refused client whose address always leads to one node.
          clients.clients = 2;
          clients.byClient = true;
          clients.refuses = (_, _) -> false;
          run.cluster.runMillis(1_000);
          clients.refuses = (_, client) -> client == 1;
          run.cluster.runMillis(10_000);
          run.expectServers(run.alive());
        });
  }
}
