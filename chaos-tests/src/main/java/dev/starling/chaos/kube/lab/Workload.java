package dev.starling.chaos.kube.lab;

import dev.starling.chaos.netns.LabException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** The objects that a user of the lab's cluster makes, as YAML or JSON. */
final class Workload {
  /** The Service whose traffic stays on the node that announces its IPs. */
  static final String LOCAL = "echo";

  /** The Service that kube-proxy balances over the Pods of all nodes. */
  static final String BALANCED = "echo-balanced";

  /** The pool of service IPs. */
  static final String POOL = "[10.77.0.128-10.77.0.199, fd77::80-fd77::ffff]";

  /** The Service {@link #LOCAL}, with both address families. */
  static final String LOCAL_SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: echo, namespace: default}
      spec:
        type: LoadBalancer
        externalTrafficPolicy: Local
        ipFamilyPolicy: RequireDualStack
        selector: {app: echo}
        ports:
          - {name: datagrams, port: 7777, protocol: UDP}
          - {name: streams, port: 7778}
          - {name: greetings, port: 7779}
      """;

  /** The Service {@link #BALANCED}. */
  static final String BALANCED_SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: echo-balanced, namespace: default}
      spec:
        type: LoadBalancer
        selector: {app: echo}
        ports: [{name: connections, port: 7777, protocol: TCP}, {name: streams, port: 7778}]
      """;

  /** Where the echo's class lies on a class path. */
  static final String ECHO_PATH = Echo.class.getName().replace('.', '/') + ".class";

  private Workload() {}

  /** A Pod of the echo on each node, and both Services. */
  static String echo() {
    return String.join("---\n", echoPods(), LOCAL_SERVICE, BALANCED_SERVICE);
  }

  /** A Pod of the echo on each node. */
  static String echoPods() {
    return echoClass() + "---\n" + daemonSet();
  }

  /** The ConfigMap from which a Pod gets the echo's class. */
  static String echoClass() {
    try (InputStream in = Echo.class.getResourceAsStream("/" + ECHO_PATH)) {
      byte[] bytes = Objects.requireNonNull(in).readAllBytes();
      return """
          apiVersion: v1
          kind: ConfigMap
          metadata: {name: echo, namespace: default}
          binaryData: {class: %s}
          """
          .formatted(Base64.getEncoder().encodeToString(bytes));
    } catch (IOException e) {
      throw new LabException("cannot read the echo's class", e);
    }
  }

  /** The pool in MetalLB's words. */
  static String pools(String namespace) {
    return pools(namespace, POOL);
  }

  /** The same with other addresses, a YAML list. */
  static String pools(String namespace, String addresses) {
    return """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: lab, namespace: %1$s}
        spec: {addresses: %2$s}
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: lab, namespace: %1$s}
        spec: {ipAddressPools: [lab]}
        """
        .formatted(namespace, addresses);
  }

  /** The speakers' settings in a cluster that has none of MetalLB's kinds. */
  static String settingsWithPool(String addresses) {
    return """
        keyFile: /etc/starling-key/secretkey
        kubernetes:
          pools:
            - {name: lab, addresses: %s}
        """
        .formatted(addresses);
  }

  /** What an address manager writes into the status of a Service. */
  static String assigned(List<String> ips) {
    return ips.stream()
        .map("{\"ip\":\"%s\"}"::formatted)
        .collect(Collectors.joining(",", "{\"status\":{\"loadBalancer\":{\"ingress\":[", "]}}}"));
  }

  /** More Pods of the echo on a node. They outlive their deletion while they have connections. */
  static String morePods(String node, int count) {
    return """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: echo-%1$s, namespace: default}
        spec:
          replicas: %2$s
          strategy: {rollingUpdate: {maxSurge: %2$s, maxUnavailable: 0}}
          selector: {matchLabels: {app: echo, node: %1$s}}
          template:
            metadata: {labels: {app: echo, node: %1$s}}
            spec:
              nodeName: %1$s
              terminationGracePeriodSeconds: 300
        """
            .formatted(node, count)
        + containers("100m");
  }

  private static String daemonSet() {
    return """
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: echo, namespace: default}
        spec:
          selector: {matchLabels: {app: echo}}
          template:
            metadata: {labels: {app: echo}}
            spec:
              terminationGracePeriodSeconds: 0
        """
        + containers("250m");
  }

  /** The rest of a Pod template, indented to follow its other fields. */
  private static String containers(String cpu) {
    return """
              containers:
                - name: echo
                  # The speaker's image has a Java; it is on the nodes already.
                  image: localhost/starling:dev
                  imagePullPolicy: Never
                  command: [/opt/java/bin/java, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, -Xmx16m]
                  args: [-XX:-UsePerfData, -cp, /echo, %s, $(NODE)]
                  env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
                  # Without a request the Pod gets almost no CPU time on a busy node.
                  resources: {requests: {cpu: %s}}
                  readinessProbe: {tcpSocket: {port: 7777}, periodSeconds: 1}
                  volumeMounts: [{name: echo, mountPath: /echo}]
              volumes:
                - name: echo
                  configMap: {name: echo, items: [{key: class, path: %s}]}
        """
        .formatted(Echo.class.getName(), cpu, ECHO_PATH);
  }
}
