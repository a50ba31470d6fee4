package dev.starling.migrate.keepalived;

import static dev.starling.migrate.keepalived.ConversionTest.instance;
import static dev.starling.migrate.keepalived.ConversionTest.options;
import static dev.starling.migrate.keepalived.ConversionTest.report;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.migrate.keepalived.KeepalivedImport.Result;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the {@code onStateChange} that an import writes. */
@Tag("timed")
class StateChangeConversionTest {
  private static final String MAIL = "notification_email { a@b.example }; smtp_server 127.0.0.1";

  @ParameterizedTest
  @CsvSource({
    "0, standby, MASTER, moved, it's up/any INSTANCE i MASTER 100/",
    "0, owner, BACKUP, moved, DOWN/any INSTANCE i BACKUP 100/",
    "0, standby, FAULT, unhealthy, a;b/any INSTANCE i FAULT 100/",
    "0, faulty, BACKUP, recovered, DOWN/any INSTANCE i BACKUP 100/",
    "0, owner, STOP, stop, end/any INSTANCE i STOP 100/",
    "-50, owner, FAULT, unhealthy, DOWN/any INSTANCE i BACKUP 100/",
    "-50, stopped, FAULT, start, DOWN/any INSTANCE i BACKUP 100/",
    "-50, standby, FAULT, unhealthy, ''",
    "-50, faulty, BACKUP, recovered, ''",
    "-50, standby, FAULT, link-lost, a;b/any INSTANCE i FAULT 100/",
    "-50, faulty, BACKUP, link-returned, DOWN/any INSTANCE i BACKUP 100/",
    "-50, faulty, STOP, stop, end/any INSTANCE i STOP 100/"
  })
  void eachChangeRunsWhatKeepalivedRan(
      int weight, String old, String state, String reason, String output)
      throws IOException, InterruptedException {
    String file =
        """
        vrrp_script s {
          script /bin/s
          weight %s
        }
        vrrp_instance i {
          virtual_ipaddress { 192.0.2.9 }
          notify "echo any"
          notify_master "echo \\"it's\\" up"
          notify_backup "echo down | tr a-z A-Z"
          notify_fault "echo 'a;b'"
          notify_stop "echo end"
          track_script { s }
        }
        """
            .formatted(weight);
    Result result = ImportCheck.hosts(file);

    assertThat(outputOf(start(result, old, state, reason))).isEqualTo(output.replace('/', '\n'));
  }

  @Test
  void scriptsNeedNoProofAndGetTimeButNoProbes() {
    var service =
        options(ImportCheck.hosts(instance("notify_master /bin/m; notify_backup /bin/b")));

    assertThat(service.hooks().isEmpty()).isTrue();
    assertThat(service.hooks().timeout()).hasMinutes(10);
    assertThat(service.probePorts()).isEmpty();
  }

  @Test
  void aFailedOwnerWithoutAFaultScriptIsDemoted() throws IOException, InterruptedException {
    Result result =
        ImportCheck.hosts(
            "vrrp_script s {\nscript /bin/s\n}\n"
                + instance("track_script { s }; notify_backup \"echo down\""));

    assertThat(outputOf(start(result, "owner", "FAULT", "unhealthy"))).isEqualTo("down\n");
    assertThat(outputOf(start(result, "standby", "FAULT", "unhealthy"))).isEmpty();
    assertThat(outputOf(start(result, "faulty", "BACKUP", "recovered"))).isEqualTo("down\n");
    assertThat(report(result)).contains("notify_backup: it now also runs when the owner fails");
  }

  @Test
  void mailHidesNoFailureOfAScript() throws IOException, InterruptedException {
    try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      server.setSoTimeout(20_000);
      Result result =
          convert(MAIL + " " + server.getLocalPort(), "smtp_alert; notify_master \"exit 7\"");
      Process process = start(result, "standby", "MASTER", "moved");

      assertThat(receive(server)).contains("DATA");
      assertThat(process.waitFor(Duration.ofSeconds(20))).isTrue();
      assertThat(process.exitValue()).isEqualTo(7);
    }
  }

  @Test
  void mailReachesKeepalivedsServerAndRestrictsNothing() throws IOException, InterruptedException {
    try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      server.setSoTimeout(20_000);
      Result result =
          convert(
              "notification_email {; a@b.example; \"C D <c@b.example>\"; }; smtp_helo_name lb;"
                  + " notification_email_from k@b.example; smtp_connect_timeout 9; no_email_faults;"
                  + " smtp_server 127.0.0.1 "
                  + server.getLocalPort(),
              "smtp_alert");
      assertThat(options(result).hooks().isEmpty()).isTrue();
      assertThat(report(result)).doesNotContain("Not carried over");
      assertThat(outputOf(start(result, "standby", "FAULT", "unhealthy"))).isEmpty();

      Process process = start(result, "standby", "MASTER", "moved");
      assertThat(receive(server))
          .containsSubsequence(
              "EHLO lb",
              "MAIL FROM:<k@b.example>",
              "RCPT TO:<a@b.example>",
              "RCPT TO:<c@b.example>",
              "Subject: i on a: MASTER",
              "",
              "It was standby. Reason: moved");
      assertThat(outputOf(process)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          MAIL                                   |                | false | only the mail of an instance
          MAIL; smtp_alert                       |                | true  | install curl
          MAIL; smtp_alert                       | smtp_alert off | false |
          MAIL; smtp_alert; smtp_alert_vrrp no   |                | false |
          MAIL; smtp_alert off; smtp_alert_vrrp  |                | true  | install curl
          smtp_server 127.0.0.1                  | smtp_alert     | false | keepalived sends no mail
          MAIL; notification_email_from $(id)    | smtp_alert     | false | is not usable
          MAIL; smtp_server {{ relay }}          | smtp_alert     | false | is not usable
          """)
  void mailIsSentWhereKeepalivedSentIt(
      String globals, @Nullable String own, boolean sent, @Nullable String note) {
    Result result = convert(globals.replace("MAIL", MAIL), Objects.toString(own, ""));

    assertThat(options(result).hooks().onStateChange() != null).isEqualTo(sent);
    assertThat(report(result)).contains(Objects.toString(note, ""));
  }

  @Test
  void theMailOfAGroupOnOneHostIsConverted() {
    String group = "vrrp_sync_group g {\ngroup { i }\nsmtp_alert\n}\n";
    Result result = ImportCheck.hosts(instance(""), globals(MAIL) + group + instance(""));

    assertThat(result.settings()).contains("smtp://127.0.0.1");
    assertThat(report(result)).contains("the hosts' mail settings differ");
  }

  @Test
  void mailNamesTheHostInFull() throws IOException, InterruptedException {
    try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      server.setSoTimeout(20_000);
      Result result = convert(MAIL + " " + server.getLocalPort(), "smtp_alert");
      String command =
          Objects.requireNonNull(options(result).hooks().onStateChange()).argv().getLast();
      Process process =
          new ProcessBuilder(
                  "/bin/sh", "-c", "hostname() { [ $1 = -f ] && echo a.b.example; }; " + command)
              .start();

      assertThat(receive(server)).contains("EHLO a.b.example", "MAIL FROM:<starling@a.b.example>");
      assertThat(outputOf(process)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"MASTER, 1", "BACKUP, 0", "FAULT, 0", "STOP, 0"})
  void onlyTheScriptOfAMasterCanFail(String state, int code)
      throws IOException, InterruptedException {
    Result result = convert("", "notify /bin/false");

    assertThat(start(result, "standby", state, "moved").waitFor()).isEqualTo(code);
    assertThat(report(result)).contains("a daemon that the script starts ends with the speaker");
  }

  private static String globals(String lines) {
    return "global_defs {\n" + lines.replace("; ", "\n") + "\n}\n";
  }

  private static Result convert(String globals, String own) {
    return ImportCheck.hosts(globals(globals) + instance(own));
  }

  private static Process start(Result result, String old, String state, String reason)
      throws IOException {
    var program = Objects.requireNonNull(options(result).hooks().onStateChange());
    var builder = new ProcessBuilder(program.argv()).redirectErrorStream(true);
    builder
        .environment()
        .putAll(
            Map.of(
                "STARLING_STATE", state,
                "STARLING_OLD_STATE", old,
                "STARLING_REASON", reason,
                "STARLING_SERVICE", "i",
                "STARLING_NODE", "a"));
    return builder.start();
  }

  private static String outputOf(Process process) throws IOException, InterruptedException {
    assertThat(process.waitFor(Duration.ofSeconds(20))).isTrue();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.exitValue()).as(output).isZero();
    return output;
  }

  /** Accepts one mail, and returns the lines of the client. */
  private static List<String> receive(ServerSocket server) throws IOException {
    List<String> lines = new ArrayList<>();
    try (Socket client = server.accept()) {
      client.setSoTimeout(20_000);
      var in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      OutputStream out = client.getOutputStream();
      out.write("220 ready\r\n".getBytes(UTF_8));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (!lines.contains("DATA") || lines.contains(".") || line.equals(".")) {
          out.write((line.equals("DATA") ? "354 go on\r\n" : "250 ok\r\n").getBytes(UTF_8));
        }
        lines.add(line);
      }
    }
    return lines;
  }
}
