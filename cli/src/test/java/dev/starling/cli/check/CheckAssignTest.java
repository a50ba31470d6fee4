package dev.starling.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Console;
import dev.starling.cli.Starling;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckAssignTest {
  @TempDir Path folder;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void printsWhatEachPoolGivesOut() throws IOException {
    check(
        """
        assign: true, generateKey: true, pools: [
          {name: lan, addresses: [10.0.0.8/29, 10.0.0.20], autoAssign: false},
          {name: web, addresses: [10.1.0.0/24], avoidBuggyIPs: true,
           serviceAllocation: {priority: 1, namespaces: [b, a], serviceSelectors: [{}]}}]
        """);

    assertThat(out.toString().lines().skip(1))
        .containsExactly(
            "assign: to Services without a class, from the IPAddressPools in namespace lb,"
                + " or if there are none from:",
            "  pool lan: 10.0.0.8/29, 10.0.0.20/32; only on request",
            "  pool web: 10.1.0.0/24; without .0 and .255; priority 1; namespaces: a, b;"
                + " only Services that a selector matches",
            "key: generated if the Secret memberlist has none");
    assertThat(err.toString()).doesNotContain("warning: kubernetes");
  }

  @Test
  void saysWhetherThePodsOfADeadNodeAreMarked() throws IOException {
    check("deadNodes: log");
    assertThat(out.toString()).contains("dead nodes: their Pods are only logged");

    check("deadNodes: mark");
    assertThat(out.toString()).contains("dead nodes: their Pods are marked as not ready");

    check("deadNodes: mark, deadNodesAllServices: true");
    assertThat(out.toString()).contains("for Services that do not opt out");
  }

  @Test
  void assignWithoutAPoolIsNoMistake() throws IOException {
    check("assign: true, loadBalancerClass: a.b/c");

    assertThat(out.toString()).contains("of class a.b/c", "this file has no pool");
    assertThat(err.toString()).doesNotContain("warning: kubernetes");
  }

  @Test
  void withoutAssignAPoolMayBeTheWholeSubnet() throws IOException {
    check("pools: {name: a, addresses: 192.0.2.1/24}");

    assertThat(out.toString().lines()).hasSize(1);
    assertThat(err.toString()).doesNotContain("warning: kubernetes");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pools: {name: a, addresses: 10.0.0/8} | so pool "a" lacks it
          pools: {name: a, addresses: 10.0.0.8/29, autoAssign: false} | no effect without assigning
          pools: [{name: a, addresses: 10.0.0.8/29}, {name: b, addresses: 10.0.0.9}] | sorts first
          assign: true, pools: [{name: a, addresses: 10.0.0.8/29}, {name: b, addresses: 10.0.0.9}] | 10.0.0.9/32 of pool "b" overlaps 10.0.0.8/29 of pool "a", and a pool with an overlap gives out no IP
          assign: true, pools: {name: a, addresses: 10.0.0.240/24} | means all of 10.0.0.0-10.0.0.255
          assign: true, pools: {name: a, addresses: 10.0.0.240/28} | set avoidBuggyIPs: true
          assign: true, pools: {name: a, addresses: 10.0.0.250-10.0.1.5} | set avoidBuggyIPs: true
          assign: true, pools: {name: a, addresses: 192.0.2.0/25} | contains this node's address
          assign: true, pools: {name: a, addresses: 0.0.0.0/0} | no client can reach
          """)
  void warns(String section, String warning) throws IOException {
    check(section);

    assertThat(err.toString().lines().filter(line -> line.contains("warning: kubernetes")))
        .singleElement()
        .asString()
        .contains(warning);
  }

  private void check(String section) throws IOException {
    Files.writeString(folder.resolve("key"), "key");
    String yaml = "{node: n1, bind: 192.0.2.1, keyFile: key, kubernetes: {namespace: lb, ";
    Path file = Files.writeString(folder.resolve("starling.yaml"), yaml + section + "}}");
    var console = new Console(new PrintWriter(out), new PrintWriter(err));
    assertThat(new Starling(_ -> 1, _ -> null, "test").run(console, "check", file.toString()))
        .as(err::toString)
        .isZero();
  }
}
