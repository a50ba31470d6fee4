package dev.starling.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class ManualsTest {
  @Test
  void everyCommandAndOptionIsInTheManualAndInTheCompletion() {
    CommandLine model = Manuals.model("1.2.3");
    String page = ManPage.of(model.getCommandSpec(), "1.2.3", "2030-01-01").replace("\\-", "-");
    assertThat(model.getSubcommands()).containsKeys("speaker", "check");
    assertCovered(model, page, CompletionTest.script("bash"));
  }

  private static void assertCovered(CommandLine parent, String page, String completion) {
    for (CommandLine command : parent.getSubcommands().values()) {
      CommandSpec spec = command.getCommandSpec();
      assertThat(page).contains(".SS " + spec.qualifiedName() + "\n");
      assertThat(completion).contains(spec.name());
      spec.options().forEach(option -> assertThat(page).contains(option.longestName()));
      spec.options().forEach(option -> assertThat(completion).contains(option.longestName()));
      assertCovered(command, page, completion);
    }
  }

  @Test
  void anEmptyLineOfTheHelpStartsAParagraph() {
    assertThat(ManPage.of(Manuals.model("1").getCommandSpec(), "1", "2030-01-01"))
        .contains("lb2/keepalived.conf\n.PP\nExit codes")
        .doesNotContain(".PP\n.PP");
  }

  @Test
  void theCompletionOffersFixedValues() {
    assertThat(CompletionTest.script("bash"))
        .contains("\"keepalived\"", "\"static-pod\"", "\"table\" \"json\"", "\"debug\"");
  }

  @Test
  void helpTextCannotBecomeARoffRequest() {
    CommandSpec command = CommandSpec.create();
    command.usageMessage().description(".so x%n'quoted' C:\\new 5 %%");
    CommandSpec root = CommandSpec.create().name("starling").addSubcommand("odd", command);
    assertThat(ManPage.of(new CommandLine(root).getCommandSpec(), "1", "2030-01-01"))
        .contains("\n\\&.so x\n\\(aqquoted\\(aq C:\\enew 5 %\n");
  }
}
