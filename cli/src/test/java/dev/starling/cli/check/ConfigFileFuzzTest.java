package dev.starling.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.DictionaryEntries;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.settings.config.ConfigCheck;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.RedactedSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;

/** Fuzzes the reader, and what {@code starling check} prints of a good file. */
class ConfigFileFuzzTest {
  @DictionaryEntries({
    "node: ",
    "bind: ",
    "port: ",
    "cluster: ",
    "peers: ",
    "name: ",
    "address: ",
    "keyFile: ",
    "oneNodeCluster: true",
    "services: ",
    "ips: [",
    "interfaces: [",
    "nodes: [",
    "policy: unique",
    "balance: {",
    "weights: {",
    "ports: [tcp/",
    "witness: [",
    "drain: true",
    "detection: {",
    "interval: ",
    "timeout: ",
    "observers: ",
    "settle: ",
    "http: {",
    "kubernetes: {",
    "namespace: ",
    "kubeconfig: ",
    "metallbNamespace: ",
    "podSelector: ",
    "secret: ",
    "loadBalancerClass: ",
    "ignoreExcludeLabel: true",
    "notReady: true",
    "outOfService: true",
    "cordoned: true",
    "cordonedLast: true",
    "drainAnnotation: ",
    "excludeInterfaces: [",
    "pools: ",
    "addresses: [",
    "status: false",
    "events: false",
    "cacheFile: ",
    "autoRotate: 24h",
    "assign: true",
    "serviceAllocation: {",
    "namespaces: [",
    "serviceSelectors: [{",
    "matchLabels: {",
    "matchExpressions: [{key: a, operator: In, values: [",
    "192.0.2.0/24",
    "192.0.2.10-192.0.2.20",
    "10.0.0.1",
    "2001:db8::1",
    "100ms",
    "1s",
    "\\x0a- ",
    "\\x0a  ",
    "&a ",
    "*a",
    "!!str ",
    "? ",
    "|\\x0a",
    ">\\x0a",
    "\\x22",
    "\\x5cu0041",
    "---\\x0a",
    "...\\x0a",
    "%YAML 1.2\\x0a",
    "<<: ",
    "<<: [*a, *b]",
    "x-a: &a ",
    "http.port: ",
    "detection.timeout: ",
    "kubernetes.",
    "\\x09",
    "\\x0d\\x0a",
    "\\xef\\xbb\\xbf",
    "\\xff\\xfe",
    "\\xc2\\xa0",
    "\\xe2\\x80\\x9c",
    "{{ a }}",
    "${A}",
    "!!int ",
    "!vault ",
    "null",
    "Yes",
    "0x1f",
    "/24",
    "0.2s",
    "PT1S"
  })
  @FuzzTest
  void anyBytesAreAConfigurationOrHaveFaults(byte[] bytes) {
    ConfigCheck.check(bytes);
    var reading = ConfigFile.read(bytes, Surroundings.named("host"));
    // A bundle is needed most for a broken file.
    assertThat(new RedactedSettings(bytes, reading.faults(), _ -> false).text()).endsWith("\n");
    SpeakerSettings config = reading.config();
    if (config != null) {
      assertThat(RoutingSummary.lines(config))
          .hasSizeGreaterThanOrEqualTo(config.router().neighbors().size());
      assertThat(RoutingWarnings.about(config)).allMatch(warning -> warning.contains(": "));
    }
  }
}
