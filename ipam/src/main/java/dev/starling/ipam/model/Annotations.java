package dev.starling.ipam.model;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The annotations of a Service that the allocator reads or writes. */
public final class Annotations {
  public static final String PREFIX = "metallb.io/";
  public static final String OLD_PREFIX = "metallb.universe.tf/";
  public static final String POOL = "address-pool";
  public static final String IPS = "loadBalancerIPs";
  public static final String SHARING_KEY = "allow-shared-ip";
  public static final String FROM_POOL = "ip-allocated-from-pool";

  /** Written to change a Service's version, so that a write that is under way fails. */
  public static final String FENCE = "starling.dev/fence";

  /** Is {@link #SETTINGS} if the recorded pool is one of the settings, and absent otherwise. */
  public static final String POOL_SOURCE = "starling.dev/pool-source";

  public static final String SETTINGS = "settings";

  /** The names of all annotations that are read. */
  public static final Set<String> READ =
      Stream.concat(
              Stream.of(POOL_SOURCE),
              Stream.of(POOL, IPS, SHARING_KEY, FROM_POOL)
                  .flatMap(name -> Stream.of(PREFIX + name, OLD_PREFIX + name)))
          .collect(Collectors.toUnmodifiableSet());

  private Annotations() {}

  /** Returns the value under either prefix. The current prefix wins, even with an empty value. */
  public static String value(Map<String, String> annotations, String name) {
    String value = annotations.get(PREFIX + name);
    return value != null ? value : annotations.getOrDefault(OLD_PREFIX + name, "");
  }
}
