import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import jdk.internal.net.http.hpack.Decoder;
import jdk.internal.net.http.hpack.Encoder;

/*
 * As much of a Kubernetes API server as the training of an AOT cache needs: lists and objects are
 * files, watches stay silent, and writes are accepted. It speaks HTTP/2 (RFC 9113), as a real one
 * does, so that the client's classes for it are cached. Bodies must fit into one frame, and into
 * the initial flow-control window. bin/lib/training-api.sh starts it.
 *
 *   java ImageApi.java ADDRESS PORT KEYSTORE PASSWORD FOLDER
 *
 * The list or object at /a/b/c is the file FOLDER/c.json.
 */

private static final int PREFACE_BYTES = 24;
private static final int TABLE_BYTES = 4096;
private static final int DATA = 0;
private static final int HEADERS = 1;
private static final int SETTINGS = 4;
private static final int WINDOW_UPDATE = 8;
private static final int END_STREAM = 0x1;
private static final int ACK = 0x1;
private static final int END_HEADERS = 0x4;

private Path folder;

private record Request(Map<String, String> headers, ByteArrayOutputStream body) {}

/** A watch has no body yet. */
private record Response(int code, boolean gzip, byte[] body) {}

void main(String[] arguments) throws Exception {
  char[] password = arguments[3].toCharArray();
  KeyStore keys = KeyStore.getInstance("PKCS12");
  try (InputStream in = new FileInputStream(arguments[2])) {
    keys.load(in, password);
  }
  keys.deleteEntry("authority");
  KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
  managers.init(keys, password);
  SSLContext tls = SSLContext.getInstance("TLS");
  tls.init(managers.getKeyManagers(), null, null);
  folder = Path.of(arguments[4]);
  InetAddress address = InetAddress.ofLiteral(arguments[0]);
  var server =
      (SSLServerSocket)
          tls.getServerSocketFactory()
              .createServerSocket(Integer.parseInt(arguments[1]), 0, address);
  SSLParameters parameters = server.getSSLParameters();
  parameters.setApplicationProtocols(new String[] {"h2"});
  server.setSSLParameters(parameters);
  while (true) {
    SSLSocket socket = (SSLSocket) server.accept();
    Thread.ofPlatform().start(() -> serve(socket));
  }
}

private void serve(SSLSocket socket) {
  try (socket) {
    var in = new DataInputStream(socket.getInputStream());
    var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    in.skipNBytes(PREFACE_BYTES);
    writeFrame(out, SETTINGS, 0, 0, new byte[0]);
    writeFrame(out, WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(1 << 30).array());
    Decoder decoder = new Decoder(TABLE_BYTES);
    Map<Integer, Request> open = new HashMap<>();
    while (true) {
      readFrame(in, out, decoder, open);
    }
  } catch (IOException e) {
    System.err.println("a connection has ended: " + e);
  }
}

private void readFrame(
    DataInputStream in, DataOutputStream out, Decoder decoder, Map<Integer, Request> open)
    throws IOException {
  int lengthAndType = in.readInt();
  int type = lengthAndType & 0xff;
  int flags = in.readUnsignedByte();
  int stream = in.readInt();
  byte[] payload = in.readNBytes(lengthAndType >>> Byte.SIZE);
  if (type == SETTINGS && flags != ACK) {
    writeFrame(out, SETTINGS, ACK, 0, new byte[0]);
  } else if (type == HEADERS || type == DATA) {
    Request request =
        open.computeIfAbsent(
            stream, _ -> new Request(new HashMap<>(), new ByteArrayOutputStream()));
    if (type == HEADERS) {
      decoder.decode(
          ByteBuffer.wrap(payload),
          true,
          (name, value) -> request.headers().put(name.toString(), value.toString()));
    } else {
      request.body().write(payload);
    }
    if ((flags & END_STREAM) != 0) {
      send(out, stream, answer(open.remove(stream)));
    }
  }
}

private Response answer(Request request) throws IOException {
  String target = request.headers().get(":path");
  Path name = Path.of(target.replaceFirst("\\?.*", "")).getFileName();
  Path file = folder.resolve(name + ".json");
  if (!request.headers().get(":method").equals("GET")) {
    return new Response(201, false, request.body().toByteArray());
  } else if (target.contains("watch=true")) {
    return new Response(200, false, null);
  } else if (!Files.exists(file)) {
    return new Response(404, false, "{\"kind\":\"Status\",\"code\":404}".getBytes());
  } else if (name.endsWith("services") || name.endsWith("endpointslices")) {
    // A real server compresses its long lists.
    var packed = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(packed)) {
      Files.copy(file, gzip);
    }
    return new Response(200, true, packed.toByteArray());
  }
  return new Response(200, false, Files.readAllBytes(file));
}

private static void send(DataOutputStream out, int stream, Response response) throws IOException {
  var block = new ByteArrayOutputStream();
  // Without a dynamic table, each block stands alone.
  Encoder encoder = new Encoder(0);
  encode(encoder, ":status", Integer.toString(response.code()), block);
  encode(encoder, "content-type", "application/json", block);
  if (response.gzip()) {
    encode(encoder, "content-encoding", "gzip", block);
  }
  writeFrame(out, HEADERS, END_HEADERS, stream, block.toByteArray());
  if (response.body() != null) {
    writeFrame(out, DATA, END_STREAM, stream, response.body());
  }
}

private static void encode(Encoder encoder, String name, String value, OutputStream block)
    throws IOException {
  ByteBuffer field = ByteBuffer.allocate(TABLE_BYTES);
  encoder.header(name, value);
  encoder.encode(field);
  block.write(field.array(), 0, field.position());
}

private static void writeFrame(
    DataOutputStream out, int type, int flags, int stream, byte[] payload) throws IOException {
  out.writeInt(payload.length << Byte.SIZE | type);
  out.writeByte(flags);
  out.writeInt(stream);
  out.write(payload);
  out.flush();
}
