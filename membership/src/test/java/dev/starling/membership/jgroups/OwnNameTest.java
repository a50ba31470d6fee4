package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.net.spi.InetAddressResolverProvider;
import java.time.Duration;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A name server that does not answer holds nobody up who asks for this host's own name. */
@Tag("timed")
class OwnNameTest {
  private static final LookupPolicy ANY = LookupPolicy.of(LookupPolicy.IPV4);
  private static final InetAddress ADDRESS = InetAddress.ofLiteral("192.0.2.1");

  private final CountDownLatch answers = new CountDownLatch(1);
  private final AtomicInteger lookups = new AtomicInteger();
  private final CompletableFuture<Thread> asker = new CompletableFuture<>();

  /** Knows every name, and tells it once {@link #answers} is open. */
  private final InetAddressResolver resolver =
      new InetAddressResolver() {
        @Override
        public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
            throws UnknownHostException {
          lookups.incrementAndGet();
          asker.complete(Thread.currentThread());
          if (host.equals("nobody")) {
            throw new UnknownHostException(host);
          }
          if (host.equals("n1")) {
            awaitAnswers();
          }
          return Stream.of(ADDRESS);
        }

        @Override
        public String lookupByAddress(byte[] address) {
          return "n1";
        }
      };

  private void awaitAnswers() {
    try {
      answers.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void itIsUnknownWhileNobodyAnswers() {
    OwnName names = new OwnName("n1", resolver, Duration.ofMillis(1));

    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> names.lookupByName("n1", ANY))
          .isInstanceOf(UnknownHostException.class)
          .hasMessage("n1: no name server has answered for 1 ms");
    }
    assertThat(lookups).as("lookups that have begun").hasValueLessThanOrEqualTo(1);
    answers.countDown();
  }

  /** A name server that is always slower than the patience would else never be heard. */
  @Test
  void anAnswerThatCameTooLateIsForTheNextWhoAsks()
      throws UnknownHostException, InterruptedException {
    OwnName names = new OwnName("n1", resolver, Duration.ofMillis(1));
    assertThatThrownBy(() -> names.lookupByName("n1", ANY))
        .isInstanceOf(UnknownHostException.class);
    answers.countDown();
    asker.join().join();

    assertThat(names.lookupByName("n1", ANY)).containsExactly(ADDRESS);
    assertThat(lookups).as("lookups that have begun").hasValue(1);
  }

  @Test
  void anAnswerIsPassedOn() throws UnknownHostException {
    answers.countDown();
    OwnName names = new OwnName("n1", resolver, Duration.ofSeconds(30));

    assertThat(names.lookupByName("n1", ANY)).containsExactly(ADDRESS);
  }

  @Test
  void aRefusalIsPassedOn() {
    OwnName names = new OwnName("nobody", resolver, Duration.ofSeconds(30));

    assertThatThrownBy(() -> names.lookupByName("nobody", ANY))
        .isInstanceOf(UnknownHostException.class)
        .hasMessageContaining("nobody");
  }

  @Test
  void otherNamesAndAddressesAreLookedUpAsEver() throws UnknownHostException {
    OwnName names = new OwnName("n1", resolver, Duration.ofMillis(1));

    assertThat(names.lookupByName("api.example", ANY)).containsExactly(ADDRESS);
    assertThat(names.lookupByAddress(ADDRESS.getAddress())).isEqualTo("n1");
  }

  @Test
  void javaFindsIt() {
    assertThat(ServiceLoader.load(InetAddressResolverProvider.class))
        .hasOnlyElementsOfType(OwnNameProvider.class);
  }
}
