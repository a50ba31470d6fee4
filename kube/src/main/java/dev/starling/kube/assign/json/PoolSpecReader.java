package dev.starling.kube.assign.json;

import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.watch.readers.PoolReader;
import dev.starling.kube.watch.readers.SelectorReader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Reads MetalLB's IPAddressPools with the fields that assigning needs. */
public final class PoolSpecReader implements ObjectReader<PoolSpec> {
  private static final JsonFactory FACTORY = JsonStream.factory();

  /** Returns the spec that a pool has under {@link PoolReader#SPEC}, or else the defaults. */
  public static PoolSpec of(AddressPool pool) {
    String text = pool.annotations().get(PoolReader.SPEC);
    if (text == null) {
      return new PoolSpec(pool.name(), "", pool.addresses(), true, false, null, "");
    }
    Draft draft = new Draft();
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      json.nextToken();
      draft.metadata.read(json, JsonStream.in("spec", draft::spec));
      return draft.pool();
    } catch (IOException | JacksonException _) {
      return new PoolSpec(pool.name(), "", pool.addresses(), true, false, null, "spec");
    }
  }

  @Override
  public @Nullable ApiObject<PoolSpec> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, JsonStream.in("spec", draft::spec));
    return draft.metadata.with(draft.pool(), draft.bytes());
  }

  private static final class Draft {
    /** The speakers leave out a pool with too many labels, so the allocator must count them. */
    private final Metadata metadata = Metadata.withLabel(_ -> true);

    private List<String> addresses = List.of();
    private boolean autoAssign = true;
    private boolean avoidBuggyIps;
    private boolean scoped;
    private int priority;
    private List<String> namespaces = List.of();
    private List<LabelSelector> namespaceSelectors = List.of();
    private List<LabelSelector> serviceSelectors = List.of();
    private String malformed = "";

    private void spec(String name, JsonParser json) throws IOException {
      if (json.hasToken(JsonToken.VALUE_NULL)) {
        return;
      }
      switch (name) {
        case "addresses" -> addresses = list(name, json, JsonStream::textOrEmpty);
        case "autoAssign" -> autoAssign = flag(name, json);
        case "avoidBuggyIPs" -> avoidBuggyIps = flag(name, json);
        case "serviceAllocation" -> {
          scoped = true;
          expect(name, json.hasToken(JsonToken.START_OBJECT));
          JsonStream.object(json, this::allocation);
        }
        default -> {}
      }
    }

    private void allocation(String name, JsonParser json) throws IOException {
      if (json.hasToken(JsonToken.VALUE_NULL)) {
        return;
      }
      switch (name) {
        case "priority" -> {
          expect(name, json.hasToken(JsonToken.VALUE_NUMBER_INT));
          // MetalLB's field has 64 bits.
          priority =
              json.hasToken(JsonToken.VALUE_NUMBER_INT)
                  ? Math.clamp((long) json.getDoubleValue(), Integer.MIN_VALUE, Integer.MAX_VALUE)
                  : 0;
        }
        case "namespaces" -> namespaces = list(name, json, JsonStream::textOrEmpty);
        case "namespaceSelectors" -> namespaceSelectors = list(name, json, SelectorReader::read);
        case "serviceSelectors" -> serviceSelectors = list(name, json, SelectorReader::read);
        default -> {}
      }
    }

    private boolean flag(String name, JsonParser json) {
      expect(name, JsonStream.truth(json) != null);
      return json.hasToken(JsonToken.VALUE_TRUE);
    }

    private <T> List<T> list(String name, JsonParser json, JsonStream.Element<T> element)
        throws IOException {
      expect(name, json.hasToken(JsonToken.START_ARRAY));
      return JsonStream.list(json, element);
    }

    /** Records a malformed field. Ignoring it could open the pool to unintended Services. */
    private void expect(String name, boolean wellFormed) {
      if (!wellFormed && malformed.isEmpty()) {
        malformed = name;
      }
    }

    PoolSpec pool() {
      return new PoolSpec(
          metadata.name().name(),
          metadata.uid(),
          addresses,
          autoAssign,
          avoidBuggyIps,
          scoped
              ? new PoolSpec.Allocation(priority, namespaces, namespaceSelectors, serviceSelectors)
              : null,
          malformed);
    }

    long bytes() {
      return Weight.OBJECT
          + Weight.of(List.of(metadata.name().name(), metadata.uid()))
          + Weight.of(addresses)
          + Weight.of(namespaces)
          + Weight.ofSelectors(namespaceSelectors)
          + Weight.ofSelectors(serviceSelectors);
    }
  }
}
