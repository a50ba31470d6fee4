package dev.starling.kube.assign.json;

import dev.starling.core.json.Checked;
import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.watch.readers.SelectorReader;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads MetalLB's IPAddressPools with the fields that assigning needs.
 *
 * <p>Elsewhere, a field of the wrong JSON type reads as missing. Here that would be unsafe: a pool
 * whose {@code namespaces} were lost would give its IPs to every tenant. So the result names the
 * first malformed field, and {@link PoolValidator} marks the pool as faulty. {@code
 * PoolValidatorTest} shows the cases.
 */
public final class PoolSpecReader implements ObjectReader<PoolSpec> {
  private static final JsonFactory FACTORY = JsonStream.factory();
  private static final PoolSpec.Allocation EMPTY_ALLOCATION =
      new PoolSpec.Allocation(0, List.of(), List.of(), List.of());

  /** The speakers leave out a pool with too many labels, so the allocator must count them. */
  private static final Binder<Pool> BINDER =
      MetadataReader.withLabel(_ -> true)
          .binder(Pool.class)
          .with(LabelSelector.class, SelectorReader::read);

  private record Pool(Metadata metadata, Spec spec) {
    PoolSpec kept() {
      return new PoolSpec(
          metadata.name().name(),
          metadata.uid(),
          texts(spec.addresses),
          spec.autoAssign.orElse(!spec.autoAssign.malformed()),
          spec.avoidBuggyIPs.orElse(false),
          spec.allocation(),
          spec.malformedField());
    }
  }

  private record Spec(
      Checked<List<Checked<String>>> addresses,
      Checked<Boolean> autoAssign,
      Checked<Boolean> avoidBuggyIPs,
      Checked<Allocation> serviceAllocation) {

    PoolSpec.@Nullable Allocation allocation() {
      Allocation allocation = serviceAllocation.value();
      if (allocation != null) {
        return allocation.kept();
      }
      return serviceAllocation.malformed() ? EMPTY_ALLOCATION : null;
    }

    String malformedField() {
      Allocation allocation = serviceAllocation.value();
      if (addresses.malformed()) {
        return "addresses";
      } else if (autoAssign.malformed()) {
        return "autoAssign";
      } else if (avoidBuggyIPs.malformed()) {
        return "avoidBuggyIPs";
      } else if (serviceAllocation.malformed()) {
        return "serviceAllocation";
      }
      return allocation == null ? "" : allocation.malformedField();
    }
  }

  /** MetalLB's priority has 64 bits. */
  private record Allocation(
      Checked<List<LabelSelector>> namespaceSelectors,
      Checked<List<Checked<String>>> namespaces,
      Checked<Long> priority,
      Checked<List<LabelSelector>> serviceSelectors) {

    PoolSpec.Allocation kept() {
      return new PoolSpec.Allocation(
          Math.clamp(priority.orElse(0L), Integer.MIN_VALUE, Integer.MAX_VALUE),
          texts(namespaces),
          namespaceSelectors.orElse(List.of()),
          serviceSelectors.orElse(List.of()));
    }

    String malformedField() {
      if (namespaceSelectors.malformed()) {
        return "namespaceSelectors";
      } else if (namespaces.malformed()) {
        return "namespaces";
      } else if (priority.malformed()) {
        return "priority";
      }
      return serviceSelectors.malformed() ? "serviceSelectors" : "";
    }
  }

  /** Returns the spec in a pool's {@link AddressPool#definition}, or else the defaults. */
  public static PoolSpec of(AddressPool pool) {
    String text = pool.definition();
    if (text == null) {
      return new PoolSpec(
          pool.name(),
          "",
          pool.addresses(),
          /* autoAssign= */ true,
          /* avoidBuggyIps= */ false,
          null,
          "");
    }
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      json.nextToken();
      return BINDER.read(json).kept();
    } catch (IOException | JacksonException _) {
      return new PoolSpec(
          pool.name(),
          "",
          pool.addresses(),
          /* autoAssign= */ true,
          /* avoidBuggyIps= */ false,
          null,
          "spec");
    }
  }

  @Override
  public @Nullable ApiObject<PoolSpec> read(JsonParser json) throws IOException {
    Pool pool = BINDER.read(json);
    PoolSpec kept = pool.kept();
    return pool.metadata.with(kept, bytes(kept));
  }

  /** An entry of the wrong type becomes an empty text, which is no range and no namespace. */
  private static List<String> texts(Checked<List<Checked<String>>> list) {
    return list.orElse(List.of()).stream().map(text -> text.orElse("")).toList();
  }

  private static long bytes(PoolSpec pool) {
    PoolSpec.Allocation allocation =
        Objects.requireNonNullElse(pool.allocation(), EMPTY_ALLOCATION);
    return Weight.OBJECT
        + Weight.of(List.of(pool.name(), pool.uid()))
        + Weight.of(pool.addresses())
        + Weight.of(allocation.namespaces())
        + Weight.ofSelectors(allocation.namespaceSelectors())
        + Weight.ofSelectors(allocation.serviceSelectors());
  }
}
