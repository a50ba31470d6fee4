package dev.starling.core.absence.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.absence.primary.edge.TermRecords;
import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.core.absence.primary.protocol.Term;
import dev.starling.core.step.StepEffects;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StoredTermsTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.100");
  private static final ServiceIp OTHER = ServiceIp.of("192.0.2.101");
  private static final int KEY = PrimaryField.key("db");

  private static Memory primary(String host) {
    var term = new Term(4, host);
    return new Memory(term, term, 4, /* sole= */ true, 42, /* serving= */ true);
  }

  /** Returns the terms of a host that finds the file which n1 has written as the primary. */
  private static StoredTerms terms(String node, Set<String> hosts, Set<ServiceIp> ordinary) {
    var terms = new StoredTerms(node);
    var file = new TermRecords("n1", Map.of(IP, primary("n1")), Map.of(IP, KEY), Set.of());
    terms.loaded(new PrimaryReport.Loaded(file, /* durable= */ true, 1));
    terms.plan(hosts, ordinary);
    return terms;
  }

  @Test
  void aRenamedHostStillHoldsItsTerm() {
    assertThat(terms("db1", Set.of("db1", "n2"), Set.of()).initial(List.of(IP), KEY))
        .isEqualTo(primary("db1"));
  }

  @Test
  void aCloneKnowsTheTermButHasNeitherTheRoleNorTheData() {
    var term = new Term(4, "n1");

    assertThat(terms("n2", Set.of("n1", "n2"), Set.of()).initial(List.of(IP), KEY))
        .isEqualTo(new Memory(term, term, 0, /* sole= */ false, 0, /* serving= */ false));
  }

  @Test
  void aServiceIsFoundByItsIpOrByItsName() {
    StoredTerms terms = terms("n1", Set.of("n1", "n2"), Set.of());

    assertThat(terms.initial(List.of(IP), PrimaryField.key("shop"))).isEqualTo(primary("n1"));
    assertThat(terms.initial(List.of(OTHER), KEY)).isEqualTo(primary("n1"));
    assertThat(terms.initial(List.of(OTHER), PrimaryField.key("shop"))).isEqualTo(Memory.NONE);
  }

  @Test
  void aRemovedServiceKeepsItsTermsUntilItsIpServesWithoutAPrimary() {
    assertThat(written(terms("n1", Set.of("n1"), Set.of())).memories())
        .isEqualTo(Map.of(IP, primary("n1").withToken(0)));
    assertThat(written(terms("n1", Set.of("n1"), Set.of(IP)))).isEqualTo(TermRecords.NONE);
  }

  private static TermRecords written(StoredTerms terms) {
    var out = new StepEffects();
    terms.store(List.of(), Set.of(), 0, out);
    var effect = (Effect.ServePrimaries) out.all().getFirst();
    return ((PrimaryRequest.Store) effect.request()).records();
  }
}
