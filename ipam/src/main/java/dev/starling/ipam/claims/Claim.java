package dev.starling.ipam.claims;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import java.util.List;

/**
 * The Lease that all writers of one IP meet on. It never expires.
 *
 * @param uid of the Lease
 * @param version of the Lease
 */
public record Claim(ServiceIp ip, String uid, long version, List<Holder> holders) {

  /**
   * A Service that has the IP, or may be about to get it.
   *
   * @param version the Service's version on which the write of the status is conditional
   */
  public record Holder(ServiceKey key, String uid, long version) {
    public static Holder of(Service service) {
      return new Holder(service.key(), service.uid(), service.version());
    }
  }
}
