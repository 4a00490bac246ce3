package pivm.engine.model.inside;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogCauseTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          [emerg] 1#1: unknown directive "lisen" in /etc/nginx/conf.d/a.conf:12 | an error in its configuration (/etc/nginx/conf.d/a.conf, line 12)
          /etc/ssh/sshd_config: line 125: Bad configuration option: Prot | an error in its configuration (/etc/ssh/sshd_config, line 125)
          bind() to [::]:443 failed (98: Address in use) | port 443 is taken
          Error: listen EADDRINUSE: address already in use :::3000 | port 3000 is taken
          OSError: [Errno 28] No space left on device: '/var/cache/a' | No space left on device (/var/cache/a)
          FATAL: data directory "/var/lib/pg" has invalid permissions | permission denied (/var/lib/pg)
          connect() failed (111: Connection refused), client: 10.0.0.2, upstream: "http://127.0.0.1:8000/", host: "a:81" | a service that it needs doesn't answer (port 8000)
          General error: 8 attempt to write a readonly database | it may not write to its database file or its folder; check their owner
          start-stop-daemon: failed to exec `/opt/musicd/musicd': Success | its program can't be run (/opt/musicd/musicd)
          GET https://example.org/var/secret: permission denied | permission denied
          app.service: Main process exited, code=exited, status=217/USER | its user or group doesn't exist
          """)
  void namesTheCauseInItsOwnWords(String line, String words) {
    assertThat(LogCause.in(List.of(line), false))
        .extracting(one -> one.words(path -> path))
        .isEqualTo(words);
  }

  @Test
  void aTroubleBeforeTheLastStartIsOverForAServiceThatWasStopped() {
    List<String> log =
        List.of("Address already in use", "Started app.service.", "Stopped app.service.");

    assertThat(LogCause.in(log, true)).isNull();
    assertThat(LogCause.in(log, false)).isNotNull();
  }
}
