package dev.starling.kube.assign.json;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Claim;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads the Leases that are address claims. A speaker updates an IP's claim by compare-and-swap
 * before it gives the IP to a Service, so that n1 and n2 cannot give one IP to two Services.
 *
 * <p>A Lease that is no well-formed claim is not kept. If one malformed holder were merely left
 * out, the IP would look free while that Service still has it. A claim without a UID or a numeric
 * version could not be updated on condition.
 */
public final class ClaimReader implements ObjectReader<Claim> {
  private static final MetadataReader METADATA =
      MetadataReader.withAnnotation(ClaimFormat.HOLDERS::equals);

  @Override
  public @Nullable ApiObject<Claim> read(JsonParser json) throws IOException {
    Metadata metadata = METADATA.readObject(json);
    ServiceIp ip = ClaimFormat.ip(metadata.name().name());
    String text = metadata.annotations().get(ClaimFormat.HOLDERS);
    List<Claim.Holder> holders = text == null ? null : ClaimFormat.holders(text);
    long version = ApiObject.placeOf(metadata.version());
    if (ip == null || holders == null || version <= 0 || metadata.uid().isEmpty()) {
      return metadata.with(null);
    }
    return metadata.with(new Claim(ip, metadata.uid(), version, holders), metadata.bytes());
  }
}
