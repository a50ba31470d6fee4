package dev.starling.kube.model.bgp;

/** MetalLB's kinds of objects for BGP. */
public enum BgpKind {
  PEER("BGPPeer", "bgppeers", "v1beta2"),
  ADVERTISEMENT("BGPAdvertisement", "bgpadvertisements", "v1beta1"),
  BFD_PROFILE("BFDProfile", "bfdprofiles", "v1beta1"),
  COMMUNITY("Community", "communities", "v1beta1");

  private final String title;
  private final String resource;
  private final String version;

  BgpKind(String title, String resource, String version) {
    this.title = title;
    this.resource = resource;
    this.version = version;
  }

  /** Returns the name as in {@code kind}. */
  public String title() {
    return title;
  }

  /** Returns the name as in RBAC. */
  public String resource() {
    return resource;
  }

  public String version() {
    return version;
  }
}
