import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.PfxOptions;

/*
 * As much of a Kubernetes API server as the training of an AOT cache needs: lists and objects are
 * files, watches stay silent, and writes are accepted. It speaks HTTP/2, as a real one does, so that
 * the client's classes for it are cached. bin/lib/training-api.sh starts it.
 *
 *   java ImageApi.java ADDRESS PORT KEYSTORE PASSWORD FOLDER
 *
 * The list or object at /a/b/c is the file FOLDER/c.json.
 */

void main(String[] arguments) {
  var keys = new PfxOptions().setPath(arguments[2]).setPassword(arguments[3]).setAlias("api");
  var options = new HttpServerOptions().setSsl(true).setUseAlpn(true).setKeyCertOptions(keys);
  // A real server compresses its long lists.
  options.setCompressionSupported(true);
  Vertx vertx = Vertx.vertx();
  vertx
      .createHttpServer(options)
      .requestHandler(request -> answer(request, vertx, Path.of(arguments[4])))
      .listen(Integer.parseInt(arguments[1]), arguments[0])
      .await();
}

private void answer(HttpServerRequest request, Vertx vertx, Path folder) {
  HttpServerResponse response = request.response().putHeader("content-type", "application/json");
  String name = Path.of(request.path()).getFileName().toString();
  Path file = folder.resolve(name + ".json");
  if (!name.equals("services") && !name.equals("endpointslices")) {
    response.putHeader("content-encoding", "identity");
  }
  if (!request.method().equals(HttpMethod.GET)) {
    request.body().onSuccess(response.setStatusCode(201)::end);
  } else if (request.getParam("watch") != null) {
    response.setChunked(true).writeHead();
  } else if (Files.exists(file)) {
    vertx.fileSystem().readFile(file.toString()).onSuccess(response::end);
  } else {
    response.setStatusCode(404).end("{\"kind\":\"Status\",\"code\":404}");
  }
}
