package dev.starling.cli;

import dev.starling.kube.pod.manifest.NodeFolder;
import dev.starling.kube.pod.manifest.PodSettings;
import dev.starling.kube.pod.manifest.StaticPod;
import dev.starling.settings.config.Encodings;
import dev.starling.settings.config.Settings;
import dev.starling.settings.host.SettingsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code starling manifest}. */
final class ManifestCommand implements Command {
  private static final String STATIC_POD = "static-pod";
  private static final String SETTINGS = "settings";
  private static final String IMAGE = "--image";
  private static final String FRR_IMAGE = "--frr-image";
  private static final String CONFIG = "--config";
  private static final String OUTPUT_DIR = "--output-dir";
  private static final String FORCE = "--force";

  @Override
  public String name() {
    return "manifest";
  }

  @Override
  public void describe(CommandSpec spec) {
    spec.usageMessage()
        .header("Print the files that give a Kubernetes API server its address.")
        .description(
            "static-pod prints a Pod for the control-plane nodes, which reads starling.yaml and key"
                + " from "
                + StaticPod.FOLDER
                + ". With --output-dir it writes all three files.",
            "settings prints starling.yaml alone, for a speaker from the package.")
        .footer(
            "",
            "Example: starling manifest static-pod --ip 192.0.2.10 --output-dir /etc/kubernetes \\",
            "           --peers cp1=192.0.2.11,cp2=192.0.2.12,cp3=192.0.2.13",
            "",
            "Exit codes: 0 done, 1 a file cannot be read or written, or would change, 2 a wrong option.");
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("KIND")
            .type(String.class)
            .index("0")
            .arity("0..1")
            .completionCandidates(List.of(STATIC_POD, SETTINGS))
            .description("static-pod or settings.")
            .build());
    ApiServerOptions.describe(spec);
    spec.addOption(
        ApiServerOptions.single(CONFIG, "FILE", "Take these settings instead of generating them."));
    spec.addOption(
        ApiServerOptions.single(IMAGE, "IMAGE", "The image (" + StaticPod.DEFAULT_IMAGE + ")."));
    spec.addOption(
        ApiServerOptions.single(
            FRR_IMAGE, "IMAGE", "With BGP: the image of FRR (the name of --image plus -frr)."));
    spec.addOption(
        ApiServerOptions.single(
            OUTPUT_DIR,
            "DIR",
            "Write the Pod, the settings and a key below DIR, laid out as in /etc/kubernetes."));
    spec.addOption(
        OptionSpec.builder(FORCE)
            .description("Replace a Pod or settings in DIR that differ. A key is always kept.")
            .build());
  }

  @Override
  public int run(ParseResult arguments, Console console) {
    var options = new ApiServerOptions(arguments);
    String kind = arguments.matchedPositionalValue(0, "");
    switch (kind) {
      case STATIC_POD -> staticPod(arguments, options, console);
      case SETTINGS -> {
        options.refuse(
            List.of(IMAGE, FRR_IMAGE, CONFIG, OUTPUT_DIR, FORCE), "belongs to static-pod");
        console.out().print(options.settings());
      }
      default ->
          throw options.wrong(
              (kind.isEmpty() ? "" : "unknown kind '" + kind + "'; ")
                  + "give static-pod or settings");
    }
    return ExitCode.OK;
  }

  private static void staticPod(ParseResult arguments, ApiServerOptions options, Console console) {
    boolean given = arguments.hasMatchedOption(CONFIG);
    boolean prints = !arguments.hasMatchedOption(OUTPUT_DIR);
    String folder = arguments.matchedOptionValue(OUTPUT_DIR, "");
    if (given) {
      options.refuse(ApiServerOptions.NAMES, "goes into the settings, which " + CONFIG + " gives");
    }
    if (prints) {
      options.refuse(List.of(FORCE), "needs " + OUTPUT_DIR);
      options.refuse(
          ApiServerOptions.NAMES,
          "goes into the settings: add --output-dir DIR, or print them with 'manifest settings'");
    } else if (folder.isBlank()) {
      throw options.wrong(OUTPUT_DIR + ": an empty value");
    }
    if (prints && !given) {
      console.out().print(pod(arguments, options, PodSettings.DEFAULT));
      return;
    }
    String name = arguments.matchedOptionValue(CONFIG, "the settings");
    byte[] content = given ? read(name) : options.settings().getBytes(StandardCharsets.UTF_8);
    PodSettings settings;
    try {
      settings = PodSettings.read(name, content);
    } catch (PodSettings.Unfit e) {
      throw options.wrong(String.valueOf(e.getMessage()));
    }
    String pod = pod(arguments, options, settings);
    if (settings.usesAPortOfTheDaemonSet()) {
      console
          .err()
          .println(
              name
                  + ": warning: the DaemonSet's speakers have the same port or http.port; "
                  + PodSettings.OWN_PORTS);
    }
    if (prints) {
      console.out().print(pod);
      return;
    }
    write(Path.of(folder), Encodings.decode(content), pod, arguments.hasMatchedOption(FORCE))
        .forEach(console.out()::println);
    console.out().println("Copy these files to every control-plane node: all need the same key.");
    for (String file : settings.passwordFiles()) {
      console
          .out()
          .println(
              "The nodes also need the password in "
                  + Path.of(StaticPod.FOLDER).resolve(file)
                  + ".");
    }
  }

  private static byte[] read(String name) {
    try (InputStream in = Files.newInputStream(Path.of(name))) {
      return in.readNBytes(Settings.MAX_FILE_BYTES + 1);
    } catch (IOException e) {
      throw new Failure(
          "cannot read " + name + ": " + SettingsFiles.reason(e) + "; give a YAML file");
    }
  }

  private static String pod(ParseResult arguments, ApiServerOptions options, PodSettings settings) {
    String image = arguments.matchedOptionValue(IMAGE, StaticPod.DEFAULT_IMAGE);
    if (!StaticPod.isImage(image)) {
      throw options.wrong(IMAGE + ": give a name such as images.example.com/starling:0.6.0");
    }
    if (!settings.frr()) {
      options.refuse(List.of(FRR_IMAGE), "needs settings with BGP");
      return StaticPod.text(image, "", settings);
    }
    String frr =
        arguments.matchedOptionValue(
            FRR_IMAGE, Objects.requireNonNullElse(StaticPod.frrImageOf(image), ""));
    if (!StaticPod.isImage(frr)) {
      throw options.wrong(
          FRR_IMAGE + ": give a name such as images.example.com/starling-frr:0.6.0");
    }
    return StaticPod.text(image, frr, settings);
  }

  private static List<String> write(Path root, String settings, String pod, boolean force) {
    NodeFolder folder = new NodeFolder(root);
    try {
      List<Path> changed = folder.changedBy(settings, pod);
      if (!changed.isEmpty() && !force) {
        throw new Failure(changed.getFirst() + " exists with other content; --force replaces it");
      }
      return folder.write(KeygenCommand.newKey(), settings, pod);
    } catch (IOException e) {
      throw new Failure("cannot write below " + root + ": " + SettingsFiles.reason(e));
    }
  }
}
