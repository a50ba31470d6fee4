package dev.starling.speaker.apps.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.config.health.Hooks;
import dev.starling.speaker.apps.exec.Exit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("timed")
class WebhooksTest implements Webhooks.Listener {
  private final List<String> dropped = new CopyOnWriteArrayList<>();

  @Override
  public void called(WebhookMessage message, Exit exit) {}

  @Override
  public void dropped(WebhookMessage message) {
    dropped.add(message.service());
  }

  @Test
  void aStopReportsTheMessagesForWhichItHasNoTime(@TempDir Path folder)
      throws IOException, InterruptedException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout(30_000);
      String url = "http://127.0.0.1:" + silent.getLocalPort();
      String file = Files.writeString(folder.resolve("webhook"), url).toString();
      var webhooks = new Webhooks(this);
      webhooks.post(new Hooks.Webhook(file, null), WebhookFormatTest.message("first"));
      webhooks.post(new Hooks.Webhook(file, null), WebhookFormatTest.message("second"));
      try (var _ = silent.accept()) {
        webhooks.stop(System.nanoTime());
      }
    }
    assertThat(dropped).containsExactly("first", "second");
  }
}
