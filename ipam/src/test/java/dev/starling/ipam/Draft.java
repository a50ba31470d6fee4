package dev.starling.ipam;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.AddressFamily;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.ForeignMark;
import dev.starling.ipam.model.Leftovers;
import dev.starling.ipam.model.Origin;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.Service.FamilyPolicy;
import dev.starling.ipam.model.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Service under construction or in the model of the API server. */
public final class Draft {
  public String namespace = "default";
  public String name;
  public String uid;
  public long version = 1;
  public long created;
  public final SortedMap<String, String> labels = new TreeMap<>();
  public final Map<String, String> annotations = new TreeMap<>();
  public String loadBalancerClass = "";
  public String loadBalancerIp = "";
  public List<AddressFamily> families = List.of(AddressFamily.IPV4);
  public FamilyPolicy policy = FamilyPolicy.SINGLE_STACK;
  public Set<String> ports = Set.of("TCP/80");
  public Map<String, String> localSelector = Map.of();
  public List<ServiceIp> ips = List.of();
  public boolean loadBalancer = true;
  public List<ServiceIp> externalIps = List.of();
  public @Nullable ForeignMark foreignMark;
  public Leftovers leftovers = Leftovers.NONE;

  private Draft(String name) {
    this.name = name;
    uid = name;
  }

  public static Draft service(String name) {
    return new Draft(name);
  }

  public static List<ServiceIp> ips(String... texts) {
    return Stream.of(texts).map(ServiceIp::of).toList();
  }

  public Draft with(Consumer<Draft> edit) {
    edit.accept(this);
    return this;
  }

  public Draft annotated(String name, String value) {
    return with(_ -> annotations.put(Annotations.PREFIX + name, value));
  }

  /** Sets an annotation by its full name. */
  public Draft noted(String name, String value) {
    return with(_ -> annotations.put(name, value));
  }

  /** Has these IPs, as another load balancer writes them. */
  public Draft servedBy(Origin origin, String... texts) {
    ips = ips(texts);
    return switch (origin) {
      case KUBE_VIP -> noted("kube-vip.io/vipHost", "n1");
      case CILIUM ->
          with(
              _ -> leftovers = new Leftovers(List.of("cilium.io/IPAMRequestSatisfied"), List.of()));
    };
  }

  public Draft onPort(int port) {
    return with(_ -> ports = Set.of("TCP/" + port));
  }

  public Draft requesting(String text) {
    return annotated(Annotations.IPS, text);
  }

  public Draft external(String... texts) {
    return with(_ -> externalIps = ips(texts));
  }

  public Draft ofAnotherType() {
    return with(_ -> loadBalancer = false);
  }

  public Draft fromPool(String pool) {
    return annotated(Annotations.POOL, pool);
  }

  public Draft sharing(String key, int port) {
    ports = Set.of("TCP/" + port);
    return annotated(Annotations.SHARING_KEY, key);
  }

  /** Has these IPs, as an allocator writes them. */
  public Draft holding(String pool, String... texts) {
    ips = ips(texts);
    return annotated(Annotations.FROM_POOL, pool);
  }

  public Draft stack(FamilyPolicy familyPolicy, AddressFamily... order) {
    policy = familyPolicy;
    families = List.of(order);
    return this;
  }

  public ServiceKey key() {
    return new ServiceKey(namespace, name);
  }

  public Service build() {
    return new Service(
        key(),
        uid,
        version,
        Long.toString(1_000_000_000 + created),
        new TreeMap<>(labels),
        Map.copyOf(annotations),
        new Service.Spec(
            loadBalancerClass,
            loadBalancerIp,
            families,
            policy,
            ports,
            localSelector,
            loadBalancer,
            externalIps),
        ips,
        foreignMark,
        leftovers);
  }
}
