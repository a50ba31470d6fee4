package dev.starling.kube.watch.cache.codec;

import dev.starling.core.json.JsonFaults;
import dev.starling.core.json.JsonWriter;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.model.bgp.BgpObject;
import dev.starling.kube.model.bgp.BgpObjects;
import dev.starling.kube.watch.readers.BgpObjectReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;

/**
 * The format of the BGP cache file, from which a speaker opens its sessions while the API server is
 * away. The Lease of accepted objects has the BGP objects in the same form.
 *
 * <p>The header is that of {@link SnapshotCodec} with the word {@code starling-bgp}, so a damaged
 * file is refused as a whole. The JSON after it has a list of objects under the key of each watch.
 * An empty list says that the kind has no objects, and a missing one that the kind is unknown.
 */
public final class BgpCodec {
  private static final String WORD = "starling-bgp";
  private static final JsonFactory FACTORY = JsonStream.factory();

  private BgpCodec() {}

  /** Writes the known objects. Returns false, and writes nothing, if they exceed the limit. */
  public static boolean write(BgpObjects objects, OutputStream out, long bytesMax)
      throws IOException {
    return SnapshotCodec.write(WORD, body -> writeBody(objects, body), out, bytesMax);
  }

  /**
   * Reads a file.
   *
   * @throws IOException if it cannot be read or is damaged
   */
  public static BgpObjects read(SnapshotCodec.Source file, long bytesMax) throws IOException {
    CacheFault fault = SnapshotCodec.verify(WORD, file, bytesMax);
    if (fault != null) {
      throw new IOException(fault.name());
    }
    SortedMap<String, List<BgpObject>> known = new TreeMap<>();
    try (InputStream in = SnapshotCodec.body(file);
        JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), in)) {
      expect(json, JsonToken.START_OBJECT);
      while (json.nextToken() == JsonToken.PROPERTY_NAME) {
        known.put(json.currentName(), objects(json));
      }
    } catch (JacksonException e) {
      throw JsonFaults.checked(e);
    }
    return new BgpObjects(known, new TreeMap<>());
  }

  private static List<BgpObject> objects(JsonParser json) throws IOException {
    expect(json, JsonToken.START_ARRAY);
    List<BgpObject> objects = new ArrayList<>();
    while (json.nextToken() == JsonToken.START_OBJECT) {
      ApiObject<BgpObject> read = new BgpObjectReader().read(json);
      BgpObject object = read == null ? null : read.kept();
      if (object != null) {
        objects.add(object);
      }
    }
    return List.copyOf(objects);
  }

  private static void expect(JsonParser json, JsonToken token) throws IOException {
    if (json.nextToken() != token) {
      throw new IOException(CacheFault.CONTENT.name());
    }
  }

  private static void writeBody(BgpObjects objects, OutputStream out) throws IOException {
    // Not closed after a failure, because closing writes more.
    JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out);
    json.configure(StreamWriteFeature.AUTO_CLOSE_TARGET, false);
    json.writeStartObject();
    for (var watch : objects.known().entrySet()) {
      json.writeArrayPropertyStart(watch.getKey());
      for (BgpObject object : watch.getValue()) {
        writeObject(object, json);
      }
      json.writeEndArray();
    }
    json.writeEndObject();
    json.close();
  }

  private static void writeObject(BgpObject object, JsonGenerator json) throws IOException {
    json.writeStartObject();
    json.writeObjectPropertyStart("metadata");
    json.writeStringProperty("name", object.name());
    json.writeStringProperty("uid", object.uid());
    json.writeStringProperty("creationTimestamp", object.created());
    json.writeEndObject();
    json.writeName("spec");
    JsonWriter.PLAIN.write(json, object.spec());
    json.writeEndObject();
  }
}
