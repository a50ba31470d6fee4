package dev.starling.chaos.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.cli.Console;
import dev.starling.cli.Starling;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.write.key.SecretWatch;
import dev.starling.membership.KeyText;
import dev.starling.settings.config.Surroundings;
import dev.starling.speaker.source.file.FileSource;
import dev.starling.speaker.source.kubernetes.FirstKey;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The component generate-key on a real API server, with the speakers' token and start-up code. */
@Tag("packages")
@Tag("long")
class KeyGenerationIT extends PackageCase {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String HERE = "--namespace=" + NAMESPACE;

  private final List<AutoCloseable> open = new ArrayList<>();
  private Path manifest;
  private Path kubeconfig;

  /** A speaker that started with an empty key file. */
  private record Starting(int port, Future<List<KeyText>> keys) {
    String key() {
      assertThat(keys).succeedsWithin(LIMIT);
      return keys.resultNow().getFirst().text();
    }

    String status() {
      StringWriter text = new StringWriter();
      var console = new Console(new PrintWriter(text), new PrintWriter(text));
      String address = "127.0.0.1:" + port;
      new Starling(_ -> 0, _ -> null, "test").run(console, "status", "--address", address);
      return text.toString();
    }
  }

  @BeforeAll
  void install() throws IOException {
    Path folder = Files.createDirectory(overlay("generated"));
    Files.writeString(
        folder.resolve("kustomization.yaml"),
        """
        namespace: starling-system
        resources: [../../base]
        components: [../../components/generate-key]
        """);
    manifest = Files.writeString(copy.resolve("generated.yaml"), kubectl.kustomize(folder));
    applyManifest();
    kubeconfig = plane.kubeconfig(NAMESPACE, "starling-speaker");
  }

  @BeforeEach
  void deleteTheSecret() {
    kubectl.run("delete", "secret", "memberlist", HERE, "--ignore-not-found");
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
    open.clear();
  }

  @Test
  void oneOfSixWritesWinsAndNoApplyResetsTheKey() throws IOException {
    List<String> written = watch();
    List<Starting> speakers = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      speakers.add(start());
    }
    speakers.forEach(speaker -> awaitStatus(speaker, "memberlist does not exist"));

    applyManifest();

    String key = speakers.getFirst().key();
    assertThat(speakers).extracting(Starting::key).containsOnly(key);
    applyManifest();
    applyManifest("--server-side", "--force-conflicts");
    applyManifest("--server-side");
    applyManifest();
    assertThat(start().key()).as("a restart before the volume has the key").isEqualTo(key);
    assertThat(stored()).isEqualTo(key);
    assertThat(written).containsExactly(key);
  }

  @Test
  void aKeyThatIsWrittenAsDocumentedSurvivesTheNextApply() {
    applyManifest("--server-side", "--force-conflicts");
    String secret =
        kubectl.run(
            "create",
            "secret",
            "generic",
            "memberlist",
            HERE,
            "--from-literal=secretkey=mine",
            "--dry-run=client",
            "--output=yaml");
    String apply = "apply --server-side --force-conflicts --field-manager=starling-key -f -";
    kubectl.run(List.of(apply.split(" ", -1)), secret);

    applyManifest("--server-side");
    applyManifest();

    assertThat(stored()).isEqualTo("mine");
  }

  @Test
  void aRestartedSpeakerAndTheRunningOnesMeetOnOneNewKey() throws IOException {
    kubectl.run("create", "secret", "generic", "memberlist", HERE, "--from-literal=secretkey=old");
    List<List<String>> running = List.of(watch(), watch());
    await().atMost(LIMIT).until(() -> running.stream().allMatch(keys -> keys.contains("old")));

    deleteTheSecret();
    Starting restarted = start();
    applyManifest();

    String key = restarted.key();
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(running).containsOnly(List.of("old", key)));
    assertThat(stored()).isEqualTo(key);
  }

  @Test
  void theStatusNamesAMalformedKeyAndAMissingRight() throws IOException {
    kubectl.run("create", "secret", "generic", "memberlist", HERE, "--from-literal=secretkey=bad");
    Starting speaker = start();
    awaitStatus(speaker, "The key in the Secret starling-system/memberlist is refused");
    patch("{\"data\":{\"secretkey\":\"/w==\"}}");
    awaitStatus(speaker, "is refused: it is not UTF-8 text");
    assertThat(stored()).as("the byte 0xff").isEqualTo("\uFFFD");

    kubectl.run("delete", "rolebinding", "starling-speaker-generate-key", HERE);
    List<String> canPatch = List.of("auth", "can-i", "patch", "secret/memberlist", HERE);
    await().atMost(LIMIT).until(() -> !kubectl.as(kubeconfig).attempt(canPatch, "").isSuccess());
    patch("{\"data\":{\"secretkey\":\"\"}}");
    awaitStatus(speaker, "lacks the right to patch the Secret memberlist");

    applyManifest();
    assertThat(speaker.key()).isEqualTo(stored());
  }

  private static void awaitStatus(Starting speaker, String cause) {
    await().atMost(LIMIT).untilAsserted(() -> assertThat(speaker.status()).contains(cause));
  }

  private void applyManifest(String... options) {
    List<String> words = new ArrayList<>(List.of("apply", "-f", manifest.toString()));
    words.addAll(List.of(options));
    kubectl.run(words, "");
  }

  private void patch(String json) {
    kubectl.run("patch", "secret", "memberlist", HERE, "--type=merge", "--patch=" + json);
  }

  private String stored() {
    String base64 =
        kubectl.run("get", "secret", "memberlist", HERE, "--output=jsonpath={.data.secretkey}");
    return new String(Base64.getDecoder().decode(base64), UTF_8);
  }

  /** Starts the watch of a running speaker, and returns the keys that it receives. */
  private List<String> watch() throws IOException {
    List<String> keys = new CopyOnWriteArrayList<>();
    var api = new ApiConnection(new KubeAccess.Kubeconfig(kubeconfig), KubeTimes.DEFAULTS);
    open.add(api);
    var watch = SecretWatch.generating(api, NAMESPACE, "memberlist", KubeTimes.DEFAULTS, keys::add);
    open.add(watch);
    watch.start();
    return keys;
  }

  private Starting start() throws IOException {
    int port;
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Path folder = Files.createDirectories(copy.resolve(Integer.toString(port)));
    Path settings =
        Files.writeString(
            folder.resolve("starling.yaml"),
            """
            bind: 127.0.0.1
            keyFile: secretkey
            http: {port: %s}
            kubernetes: {namespace: %s, kubeconfig: '%s', generateKey: true}
            """
                .formatted(port, NAMESPACE, kubeconfig));
    var source = new FileSource(settings, Surroundings.named("n1"), InstantSource.system());
    assertThat(source.poll(true)).isInstanceOf(FileSource.Outcome.Applied.class);
    var stopped = new AtomicBoolean();
    open.add(() -> stopped.set(true));
    var keys = new FutureTask<>(() -> new FirstKey(source).await(stopped::get));
    Thread.ofPlatform().daemon().start(keys);
    return new Starting(port, keys);
  }
}
