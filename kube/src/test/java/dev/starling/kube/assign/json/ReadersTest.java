package dev.starling.kube.assign.json;

import static dev.starling.kube.assign.json.AssignCheck.kept;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.model.AddressFamily;
import dev.starling.ipam.model.Leftovers;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ReadFault;
import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReadersTest {
  /** Returns a seed of the fuzz test. */
  static String seed(String name) throws IOException {
    String path = "AssignFuzzTestInputs/anyObjectIsReadOrRefused/" + name;
    try (InputStream in = requireNonNull(ReadersTest.class.getResourceAsStream(path))) {
      return new String(in.readAllBytes(), UTF_8).replace('"', '\'');
    }
  }

  private static Service service(String json) {
    return requireNonNull(kept(new LoadBalancerReader(), json));
  }

  @Test
  void aServiceKeepsWhatTheRulesNeed() throws IOException {
    assertThat(service(seed("service")))
        .isEqualTo(
            new Service(
                new ServiceKey("shop", "web"),
                "u1",
                7,
                "2026-01-01T00:00:00Z",
                new TreeMap<>(Map.of("team", "web")),
                Map.of(
                    "metallb.io/allow-shared-ip", "key", "metallb.universe.tf/address-pool", "lan"),
                new Service.Spec(
                    "a/b",
                    "192.0.2.1",
                    List.of(AddressFamily.IPV6, AddressFamily.IPV4),
                    Service.FamilyPolicy.PREFER_DUAL_STACK,
                    Set.of("TCP/80", "UDP/53"),
                    Map.of("app", "web"),
                    true,
                    List.of()),
                List.of(ServiceIp.of("2001:db8::1"), ServiceIp.of("192.0.2.1")),
                null,
                Leftovers.NONE));
    assertThat(service(seed("service").replace("Local", "Cluster")).spec().localSelector())
        .isEmpty();
    assertThat(
            kept(new LoadBalancerReader(), seed("service").replace("LoadBalancer'", "NodePort'")))
        .isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'note'             | 'purelb.io/allocated-by'      | the annotation purelb.io/allocated-by
          'ip':'2001:db8::1' | 'hostname':'lb.example.com'   | a host name in its status
          2001:db8::1        | 010.0.0.1                     | a malformed IP in its status
          """)
  void aForeignMarkIsNamedAndTheIpsStayKnown(String from, String to, String mark)
      throws IOException {
    Service service = service(seed("service").replace(from, to));
    assertThat(requireNonNull(service.foreignMark()).what()).containsIgnoringCase(mark);
    assertThat(service.ips()).contains(ServiceIp.of("192.0.2.1"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'image':'kube-vip','env':[{'name':'svc_enable','value':'true'}]  | Running | true
          'image':'kube-vip','env':[{'name':'svc_enable','value':'true'}]  | Failed  | false
          'image':'kube-vip','env':[{'name':'cp_enable','value':'true'}]   | Running | false
          'name':'kube-vip','env':[{'name':'svc_enable','valueFrom':{}}]   | Pending | true
          'envFrom':[{'configMapRef':{'name':'a'}}],'name':'kube-vip'      | Running | true
          'name':'kube-vip','args':['manager','--services']                | Running | true
          'name':'other','args':['--services']                             | Running | false
          'image':'kube-vip/kube-vip-cloud-provider:v0.0.12'               | Running | true
          """)
  void kubeVipCountsIfItMayServeServices(String container, String phase, boolean counts) {
    String pod =
        "{'metadata':{'name':'a'},'spec':{'containers':[{%s}]},'status':{'phase':'%s'}}"
            .formatted(container, phase);
    assertThat(kept(new KubeVipPodReader(), pod) != null).isEqualTo(counts);
  }

  @Test
  void aServiceOfAnotherTypeKeepsOnlyItsExternalIps() throws IOException {
    String json =
        seed("service")
            .replace("LoadBalancer'", "NodePort','externalIPs':['192.0.2.7','x','192.0.2.7']");
    Service service = service(json);
    assertThat(service.spec().externalIps()).containsExactly(ServiceIp.of("192.0.2.7"));
    assertThat(service.isPending()).isFalse();
    assertThat(service.ips()).isEmpty();
    assertThat(service.annotations()).isEmpty();
    AssignCheck.check(json.replace('\'', '"'));
  }

  @Test
  void aServiceWithTooManyLabelsIsLeftAloneAndNotLeftOut() throws IOException {
    String labels =
        IntStream.rangeClosed(0, ApiObject.LABELS_MAX)
            .mapToObj(i -> "'k" + i + "':'v'")
            .collect(Collectors.joining(","));
    Service service = service(seed("service").replace("'team':'web'", labels));
    assertThat(requireNonNull(service.foreignMark()).what()).contains("more than 1000 labels");
    assertThat(service.ips()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "", "x"})
  void aServiceWithoutAUsableVersionIsAFault(String version) throws IOException {
    String json = seed("service").replace("'7'", "'" + version + "'").replace('\'', '"');
    assertThat(requireNonNull(AssignCheck.read(new LoadBalancerReader(), json)).fault())
        .isEqualTo(ReadFault.UNREADABLE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          metallb | ""                           | Running | ""  | true
          metallb | ""                           | Pending | ""  | true
          metallb | ""                           | Failed  | ""  | false
          metallb | ""                           | Running | a/b | false
          metallb | '--lb-class=a/b'             | Running | a/b | true
          metallb | '-lb-class','a/b'            | Running | a/b | true
          metallb | '--lb-class=a/b'             | Running | ""  | false
          metallb | '--lb-class=c'               | Running | a/b | false
          metallb | '--lb-class=$(CLASS)'        | Running | a/b | true
          metallb | '--webhook-mode=onlywebhook' | Running | ""  | false
          metallb | '--webhook-mode=disabled'    | Running | ""  | true
          ingress | ""                           | Running | ""  | false
          """)
  void aControllerIsInTheWayIfItServesTheSameClass(
      String app, String arguments, String phase, String ours, boolean inTheWay) {
    String pod =
        """
        {'metadata':{'namespace':'lb','name':'c','labels':{'app.kubernetes.io/name':'%s'}},
         'spec':{'containers':[{'args':[%s]}]},'status':{'phase':'%s'}}
        """
            .formatted(app, arguments, phase);
    assertThat(kept(new ControllerPodReader(List.of(ours), "lb"), pod) != null).isEqualTo(inTheWay);
    assertThat(kept(new ControllerPodReader(List.of(ours), "other"), pod))
        .as("a tenant's Pod")
        .isNull();
  }

  @Test
  void aRenamedControllerIsKnownByItsVariable() throws IOException {
    assertThat(kept(new ControllerPodReader(List.of("")), seed("pod").replace("'metallb'", "'lb'")))
        .isEqualTo(new ObjectName("metallb-system", "controller"));
  }

  @Test
  void aClaimHasItsIpInItsNameAndItsHoldersInAnAnnotation() throws IOException {
    var holders =
        List.of(
            new Claim.Holder(new ServiceKey("shop", "web"), "u1", 7),
            new Claim.Holder(new ServiceKey("shop", "tls"), "u4", 8));
    var claim = new Claim(ServiceIp.of("192.0.2.1"), "u3", 9, holders);
    assertThat(kept(new ClaimReader(), seed("claim"))).isEqualTo(claim);
    assertThat(kept(new ClaimReader(), seed("claim").replace("u1 7", "u1 7 later")))
        .isEqualTo(claim);
    assertThat(Bodies.newClaim(claim.ip(), holders).replace('"', '\''))
        .isEqualTo(
            "{'apiVersion':'coordination.k8s.io/v1','kind':'Lease','metadata':{"
                + "'name':'starling-ip-c0000201','labels':{'starling.dev/claim':'true'},"
                + "'annotations':{'starling.dev/ip':'192.0.2.1',"
                + "'starling.dev/holders':'shop/web u1 7, shop/tls u4 8'}}}");
  }

  @ParameterizedTest
  @CsvSource({"u1 7,u1", "u1 7,u1 0", "holders,other", "c0000201,00000000000000000000ffffc0000201"})
  void aMalformedClaimIsNotReadAsOneWithFewerHolders(String from, String to) throws IOException {
    assertThat(kept(new ClaimReader(), seed("claim").replace(from, to))).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"service", "pool", "claim", "pod"})
  @Tag("exhaustive")
  void everyPrefixAndEveryFlippedBitIsReadOrRefused(String name) throws IOException {
    String text = seed(name).replace('\'', '"');
    for (int at = 0; at < text.length(); at++) {
      AssignCheck.check(text.substring(0, at));
      for (int bit = 0; bit < 7; bit++) {
        char[] flipped = text.toCharArray();
        flipped[at] = (char) (flipped[at] ^ (1 << bit));
        AssignCheck.check(new String(flipped));
      }
    }
  }
}
