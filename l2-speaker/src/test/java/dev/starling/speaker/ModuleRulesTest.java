package dev.starling.speaker;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClass.Predicates;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.starling.settings.config.Fault;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;

/** Which package may use what. */
@AnalyzeClasses(
    packages = "dev.starling",
    importOptions = {ImportOption.DoNotIncludeTests.class, ModuleRulesTest.WithoutTestJars.class})
final class ModuleRulesTest {
  static final class WithoutTestJars implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("-tests.jar");
    }
  }

  private static final String ELECTION = "dev.starling.election..";
  private static final String FRR = "dev.starling.frr..";
  private static final String IPAM = "dev.starling.ipam..";
  private static final String MIGRATE = "dev.starling.migrate..";

  private static final Map<String, String> MODULES =
      Map.of("arpndp", "arp-ndp", "core", "speaker-core", "speaker", "l2-speaker");

  /** From the lowest. */
  private static final List<String> AREAS =
      Stream.of(
              "step",
              "cluster",
              "ownership",
              "health",
              "announce",
              "absence",
              "connections",
              "pipeline")
          .map(area -> "dev.starling.core." + area + "..")
          .toList();

  /** From the first. */
  private static final List<String> KUBE_STAGES =
      Stream.of("client", "watch", "accept", "plan", "write", "pipeline")
          .map(stage -> "dev.starling.kube." + stage + "..")
          .toList();

  private static final String TOOLS = "dev.starling.cli..";
  private static final String[] PURE = {
    ELECTION,
    IPAM,
    "dev.starling.arpndp.wire",
    "dev.starling.arpndp.responder",
    "dev.starling.frr.commands",
    "dev.starling.frr.model",
    "dev.starling.frr.state",
    "dev.starling.membership",
    "dev.starling.membership.detect",
    "dev.starling.membership.diagnose",
    "dev.starling.membership.seal",
    "dev.starling.settings.config..",
    "dev.starling.core..",
    "dev.starling.cli.doctor.rules",
    MIGRATE,
    "dev.starling.settings.plan",
    "dev.starling.status..",
    "dev.starling.kube.accept.rules",
    "dev.starling.kube.assign.json",
    "dev.starling.kube.deadnode.avoid",
    "dev.starling.kube.deadnode.hosts",
    "dev.starling.kube.deadnode.*.json",
    "dev.starling.kube.deadnode.*.rules",
    "dev.starling.kube.nodelabel.rules",
    "dev.starling.kube.write.frrk8s.rules",
    "dev.starling.kube.client.json",
    "dev.starling.kube.egress.json",
    "dev.starling.kube.egress.rules",
    "dev.starling.kube.watch.readers",
    "dev.starling.kube.watch.cache.codec",
    "dev.starling.kube.model..",
    "dev.starling.kube.plan..",
    "dev.starling.kube.write.rules"
  };

  /** The root package is no slice: all packages of the core use its events and effects. */
  @ArchTest
  static final ArchRule THE_PACKAGES_OF_THE_CORE_FORM_NO_CYCLE =
      slices().matching("dev.starling.core.(**)").should().beFreeOfCycles();

  @ArchTest
  static void anAreaOfTheCoreUsesOnlyThoseBelowIt(JavaClasses classes) {
    for (int i = 0; i < AREAS.size() - 1; i++) {
      noClasses()
          .that()
          .resideInAPackage(AREAS.get(i))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(AREAS.subList(i + 1, AREAS.size()).toArray(String[]::new))
          .check(classes);
    }
    classes()
        .that()
        .resideInAPackage("dev.starling.core.*..")
        .and()
        .resideOutsideOfPackage("dev.starling.core.json")
        .should()
        .resideInAnyPackage(AREAS.toArray(String[]::new))
        .check(classes);
  }

  /**
   * A stage of {@code kube} uses only earlier ones. All may use the model, since the watches fill
   * its records. The one exception is {@code plan.bgp}: acceptance checks a BGP object with the
   * parsers that later plan from it, so that the two cannot disagree.
   */
  @ArchTest
  static void aStageOfKubernetesUsesOnlyEarlierOnes(JavaClasses classes) {
    for (int i = 0; i < KUBE_STAGES.size() - 1; i++) {
      String stage = KUBE_STAGES.get(i);
      String[] later = KUBE_STAGES.subList(i + 1, KUBE_STAGES.size()).toArray(String[]::new);
      DescribedPredicate<JavaClass> forbidden = Predicates.resideInAnyPackage(later);
      if (stage.equals("dev.starling.kube.accept..")) {
        forbidden = forbidden.and(Predicates.resideOutsideOfPackage("dev.starling.kube.plan.bgp"));
      }
      noClasses()
          .that()
          .resideInAPackage(stage)
          .should()
          .dependOnClassesThat(forbidden)
          .check(classes);
    }
  }

  /** Each module has one package with its name. The poms then keep the modules apart. */
  @ArchTest
  static void thePackagesOfAModuleAreNamedAfterIt(JavaClasses classes) {
    for (JavaClass type : classes) {
      String name = type.getPackageName().split("\\.", -1)[2];
      String module = MODULES.getOrDefault(name, name);
      assertThat(type.getSource().orElseThrow().getUri().toString()).contains("/" + module);
    }
  }

  @ArchTest
  static final ArchRule THE_COMMANDS_FOR_FRR_USE_ONLY_THE_LANGUAGE_AND_THE_MODEL =
      pure(
          "dev.starling.frr.commands",
          "dev.starling.frr.commands",
          "dev.starling.frr.model",
          ELECTION);

  @ArchTest
  static final ArchRule THE_CORE_AND_KUBERNETES_KNOW_ONLY_THE_MODEL_AND_STATE_OF_FRR =
      noClasses()
          .that()
          .resideInAnyPackage("dev.starling.core..", "dev.starling.kube..")
          .should()
          .dependOnClassesThat(
              Predicates.resideInAPackage(FRR)
                  .and(
                      Predicates.resideOutsideOfPackages(
                          "dev.starling.frr.model", "dev.starling.frr.state")));

  @ArchTest
  static final ArchRule ADDRESS_ASSIGNMENT_USES_ONLY_THE_LANGUAGE_AND_THE_ELECTION =
      pure(IPAM, IPAM, ELECTION, "java.math", "java.net");

  @ArchTest
  static final ArchRule THE_ELECTION_USES_ONLY_THE_LANGUAGE =
      pure(ELECTION, ELECTION, "java.net", "java.nio.charset", "java.security");

  @ArchTest
  static final ArchRule WIRE_AND_RESPONDER_USE_ONLY_THE_LANGUAGE =
      classes()
          .that()
          .resideInAnyPackage("dev.starling.arpndp.wire", "dev.starling.arpndp.responder")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              language(
                  "dev.starling.arpndp.wire",
                  "dev.starling.arpndp.responder",
                  "java.net",
                  "java.nio",
                  "java.util.concurrent.atomic"));

  @ArchTest
  static final ArchRule VIEWS_AND_KEYS_USE_ONLY_THE_LANGUAGE_AND_CRYPTOGRAPHY =
      classes()
          .that()
          .resideInAnyPackage(
              "dev.starling.membership",
              "dev.starling.membership.detect",
              "dev.starling.membership.diagnose",
              "dev.starling.membership.seal")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              language(
                  "dev.starling.membership",
                  "dev.starling.membership.detect",
                  "dev.starling.membership.diagnose",
                  "dev.starling.membership.seal",
                  "java.net",
                  "java.nio",
                  "java.nio.charset",
                  "java.security..",
                  "java.util.concurrent..",
                  "java.util.random",
                  "java.util.regex",
                  "javax.crypto..",
                  "org.bouncycastle.crypto.."));

  @ArchTest
  static final ArchRule THE_CONFIGURATION_USES_ONLY_THE_LANGUAGE_AND_YAML =
      pure(
          "dev.starling.settings.config..",
          "dev.starling.settings.config..",
          "dev.starling.frr.model",
          "dev.starling.core..",
          "dev.starling.ipam.syntax",
          "dev.starling.election",
          "java.net",
          "java.nio",
          "java.nio.charset",
          "java.util.regex",
          "java.io",
          "org.snakeyaml.engine..");

  @ArchTest
  static final ArchRule THE_CORE_USES_ONLY_THE_LANGUAGE_AND_PURE_PACKAGES =
      pure(
          Predicates.resideInAPackage("dev.starling.core..")
              .and(Predicates.resideOutsideOfPackage("dev.starling.core.json")),
          "dev.starling.core..",
          "dev.starling.frr.model",
          "dev.starling.election",
          "dev.starling.arpndp.wire",
          "dev.starling.arpndp.responder",
          "dev.starling.membership",
          "java.net",
          "java.nio",
          "java.nio.charset",
          "java.util.regex");

  @ArchTest
  static final ArchRule THE_MODEL_OF_KUBERNETES_USES_ONLY_THE_LANGUAGE_AND_THE_ELECTION =
      pure(
          "dev.starling.kube.model..",
          "dev.starling.ipam.syntax",
          "dev.starling.kube.model..",
          "dev.starling.election",
          "dev.starling.frr.model",
          "java.net",
          "java.nio.charset");

  @ArchTest
  static final ArchRule THE_PLANNER_FOR_KUBERNETES_USES_ONLY_THE_LANGUAGE_AND_PURE_PACKAGES =
      pure(
          "dev.starling.kube.plan..",
          "dev.starling.ipam.syntax",
          "dev.starling.kube.plan..",
          "java.math",
          "java.net",
          "java.util.regex",
          "dev.starling.settings.config..",
          "dev.starling.settings.plan",
          "dev.starling.kube.assign.json",
          "dev.starling.kube.model..",
          "dev.starling.core..",
          "dev.starling.frr.model",
          "dev.starling.election");

  @ArchTest
  static final ArchRule THE_JSON_MAPPER_USES_ONLY_THE_LANGUAGE_AND_JACKSON =
      pure("dev.starling.core.json", "dev.starling.core.json", "tools.jackson.core..", "java.io");

  @ArchTest
  static final ArchRule THE_READERS_OF_KUBERNETES_USE_ONLY_THE_LANGUAGE_THE_MODEL_AND_JSON =
      pure(
          Predicates.resideInAnyPackage(
              "dev.starling.kube.client.json",
              "dev.starling.kube.watch.readers",
              "dev.starling.kube.watch.cache.codec"),
          "dev.starling.ipam.syntax",
          "dev.starling.kube.client.json",
          "dev.starling.kube.watch.readers",
          "dev.starling.kube.watch.cache.codec",
          "dev.starling.kube.model..",
          "dev.starling.election",
          "dev.starling.core.json",
          "tools.jackson.core..",
          "java.io",
          "java.nio",
          "java.nio.charset",
          "java.security");

  @ArchTest
  static final ArchRule THE_WRITES_TO_KUBERNETES_USE_ONLY_THE_LANGUAGE_AND_THE_MODEL =
      pure(
          "dev.starling.kube.write.rules",
          "dev.starling.ipam.syntax",
          "dev.starling.kube.write.rules",
          "dev.starling.kube.plan",
          "dev.starling.kube.model..",
          "dev.starling.core.step.time",
          "dev.starling.arpndp.responder",
          "java.nio.charset",
          "java.security");

  @ArchTest
  static final ArchRule PURE_PACKAGES_READ_NO_CLOCK_NO_CHANCE_AND_NO_SURROUNDINGS =
      noClasses()
          .that()
          .resideInAnyPackage(PURE)
          .and()
          .resideOutsideOfPackage("dev.starling.status.control")
          .should()
          .callMethodWhere(
              target(owner(Predicates.type(System.class)))
                  .and(
                      target(
                          nameMatching(
                              "nanoTime|currentTimeMillis|getenv|getProperty|setProperty|exit"))))
          .orShould()
          .callMethodWhere(
              target(nameMatching("now|sleep|randomUUID|parkNanos"))
                  .and(target(owner(Predicates.resideInAPackage("java..")))))
          .orShould()
          .dependOnClassesThat()
          .haveNameMatching("java\\.lang\\.Thread|java\\.security\\.SecureRandom");

  @ArchTest
  static final ArchRule ONLY_PCAP_SEES_PCAP4J =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "dev.starling.arpndp.pcap..",
              "dev.starling.arpndp.libc",
              "dev.starling.speaker.serve.systemd")
          .and()
          .haveNameNotMatching("dev\\.starling\\.arpndp\\.(net)?link\\.(Netlink|Echo|Raw)Socket.*")
          .and()
          .haveNameNotMatching("dev\\.starling\\.speaker\\.jvm\\.realtime\\.Niceness.*")
          .and()
          .haveNameNotMatching("dev\\.starling\\.arpndp\\.link\\.Offloads.*")
          .and()
          .haveNameNotMatching(
              "dev\\.starling\\.speaker\\.jvm\\.(KernelAlarm|PortDescriptor|SocketCalls|BatchSocket).*")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.pcap4j..", "com.sun.jna..");

  @ArchTest
  static final ArchRule ONLY_THE_DNS_CHECK_SEES_MINIDNS =
      noClasses()
          .that()
          .haveNameNotMatching("dev\\.starling\\.speaker\\.apps\\.health\\.DnsQuery.*")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.minidns..");

  @ArchTest
  static final ArchRule ONLY_JGROUPS_SEES_JGROUPS =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.starling.membership.jgroups..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.jgroups..");

  @ArchTest
  static final ArchRule ONLY_KUBE_SEES_FABRIC8 =
      noClasses()
          .that()
          .resideOutsideOfPackages("dev.starling.kube.client", "dev.starling.kube.client.transport")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.fabric8..", "tools.jackson.databind..");

  @ArchTest
  static final ArchRule ONLY_METRICS_AND_HTTP_SEE_MICROMETER =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "dev.starling.speaker.serve.metrics..", "dev.starling.speaker.serve.http..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.micrometer..", "io.prometheus..");

  /** A speaker without a webhook must not pay for loading that library. */
  @ArchTest
  static final ArchRule ONLY_THE_WEBHOOK_SEES_APACHE_HTTPCLIENT =
      noClasses()
          .that()
          .haveNameNotMatching(".*\\.WebhookClient(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.hc..");

  /** Each of these writes the text to the log or to the control socket, and nowhere else. */
  @ArchTest
  static final ArchRule ONLY_THE_LOG_AND_THE_CONTROL_SOCKET_GET_PRIVATE_TEXT =
      noClasses()
          .that()
          .haveNameNotMatching(
              ".*\\.(ConfigReloader|ControlSocket|FenceRunner|FirstKey|HealthMonitor|Invocation"
                  + "|Json|Startup|Webhooks)")
          .should()
          .accessTargetWhere(
              JavaAccess.Predicates.target(nameMatching("reveal"))
                  .and(JavaAccess.Predicates.targetOwner(Predicates.resideOutsideOfPackage(FRR))));

  /** A fault quotes the settings file, so the daemon takes it as a private text. */
  @ArchTest
  static final ArchRule THE_DAEMON_QUOTES_NO_FAULT =
      noClasses()
          .that()
          .resideInAnyPackage(
              "dev.starling.speaker.app..",
              "dev.starling.speaker.report..",
              "dev.starling.speaker.serve..",
              "dev.starling.speaker.source..",
              "dev.starling.kube.accept",
              "dev.starling.kube.pipeline..",
              "dev.starling.kube.watch.cache",
              "dev.starling.kube.write.key")
          .should()
          .accessTargetWhere(
              JavaAccess.Predicates.targetOwner(Predicates.type(Fault.class))
                  .and(JavaAccess.Predicates.target(nameMatching("text|path|problem|remedy"))));

  @ArchTest
  static final ArchRule ONLY_THE_LOG_SEES_LOGBACK =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.starling.speaker.serve.log..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("ch.qos.logback..");

  @ArchTest
  static final ArchRule ONLY_THE_COMMAND_LINE_SEES_PICOCLI =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.starling.cli..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("picocli..");

  /**
   * A facade such as {@code core.Speaker} shares a package with the types that its subpackages use.
   * Such a family counts as one package here.
   */
  @ArchTest
  static final ArchRule PACKAGES_FORM_NO_CYCLES =
      slices().assignedFrom(new PackageFamilies()).should().beFreeOfCycles();

  @ArchTest
  static final ArchRule OWNERSHIP_DOES_NOT_KNOW_HOW_AN_IP_IS_ANNOUNCED =
      noClasses()
          .that()
          .resideInAPackage("dev.starling.core.ownership")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("dev.starling.arpndp..");

  @ArchTest
  static final ArchRule ONLY_THE_ENTRY_POINT_USES_THE_WIRING =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.starling.speaker.app")
          .and()
          .doNotHaveSimpleName("Main")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("dev.starling.speaker.app");

  /** The poms keep the tools from the daemon; this keeps the daemon from the tools. */
  @ArchTest
  static final ArchRule ONLY_THE_ENTRY_POINTS_USE_THE_COMMAND_LINE =
      noClasses()
          .that()
          .resideOutsideOfPackage(TOOLS)
          .and()
          .haveNameNotMatching(".*\\.(Main|SpeakerRun)")
          .should()
          .dependOnClassesThat()
          .resideInAPackage(TOOLS);

  /** The importers are on the daemon's class path, because its jar also starts the tools. */
  @ArchTest
  static final ArchRule ONLY_THE_COMMAND_LINE_USES_THE_IMPORTERS =
      noClasses()
          .that()
          .resideOutsideOfPackages(TOOLS, MIGRATE)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(MIGRATE);

  @ArchTest
  static final ArchRule PLAN_SOURCES_DO_NOT_REACH_THE_LINK_THREAD =
      noClasses()
          .that()
          .resideInAPackage("dev.starling.speaker.source..")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(".*\\.link\\.(LinkWorker|Ports?|PortTable)");

  /** Jackson's exceptions are unchecked, and must not pass a caller that expects bad input. */
  @ArchTest
  static final ArchRule WHOEVER_OPENS_A_JSON_PARSER_CATCHES_ITS_EXCEPTIONS =
      noClasses()
          .should()
          .callMethodWhere(
              DescribedPredicate.describe(
                  "a JSON parser is opened without a catch of JacksonException",
                  call ->
                      call.getName().equals("createParser")
                          && call.getContainingTryBlocks().stream()
                              .flatMap(block -> block.getCaughtThrowables().stream())
                              .noneMatch(caught -> caught.isEquivalentTo(JacksonException.class))));

  @ArchTest static final ArchRule A_QUESTION_SETS_NO_FIELD = QuestionRule.create();

  private ModuleRulesTest() {}

  private static ArchRule pure(String of, String... allowed) {
    return pure(Predicates.resideInAPackage(of), allowed);
  }

  private static ArchRule pure(DescribedPredicate<JavaClass> of, String... allowed) {
    return classes()
        .that(of)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(language(allowed));
  }

  private static String[] language(String... more) {
    String[] language = {
      "java.lang..",
      "java.time..",
      "java.util",
      "java.util.function",
      "java.util.stream",
      "org.jspecify.annotations"
    };
    String[] all = new String[language.length + more.length];
    System.arraycopy(language, 0, all, 0, language.length);
    System.arraycopy(more, 0, all, language.length, more.length);
    return all;
  }

  private static final class PackageFamilies implements SliceAssignment {
    private static final Pattern PART =
        Pattern.compile(
            "(?<=starling\\.cli|settings\\.config|starling\\.core|membership\\.jgroups)\\..*");

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      return SliceIdentifier.of(PART.matcher(type.getPackageName()).replaceFirst(""));
    }

    @Override
    public String getDescription() {
      return "packages";
    }
  }
}
