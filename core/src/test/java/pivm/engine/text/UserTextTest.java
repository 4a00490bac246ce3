package pivm.engine.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserTextTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aByteOrderMarkChoosesTheEncodingAndIsDropped(String charset) throws IOException {
    assertThat(UserText.forUnix(UserText.decode("\uFEFF# Büro".getBytes(Charset.forName(charset)))))
        .isEqualTo("# Büro");
  }

  @ParameterizedTest
  @CsvSource({"ISO-8859-1, # Büro", "UTF-16LE, # office"})
  void anEncodingIsNeverGuessed(String charset, String text) {
    assertThatThrownBy(() -> UserText.decode(text.getBytes(Charset.forName(charset))))
        .isInstanceOf(CharacterCodingException.class);
  }
}
