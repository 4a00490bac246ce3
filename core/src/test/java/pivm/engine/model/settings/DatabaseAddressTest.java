package pivm.engine.model.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DatabaseAddressTest {
  @Test
  void bothFormsMeanTheSame() {
    var address =
        DatabaseAddress.parse(
            " Postgres://mara:a+%40%C3%A4@db-1,[fd00::1]:6432/infra?sslmode=Require&target_session_attrs=read-write\r\n");
    assertThat(address)
        .isEqualTo(
            DatabaseAddress.parse(
                "jdbc:postgresql://db-1:5432,[fd00::1]:6432/infra?user=mara&password=a+@ä&sslmode=require"))
        .hasToString("db-1:5432,[fd00::1]:6432/infra");
  }

  @Test
  void aPasswordIsNeverRepeated() {
    for (String url :
        List.of(
            "postgres://u:hunter2@db/x",
            "postgres://u:hunter2/x@db/x",
            "postgres://db/x?password=a&hunter2=b",
            "host=db password=hunter2")) {
      assertThat(StoreKeys.URL.value().fault(url)).isNotNull().doesNotContain("hunter2");
      assertThat(new Settings.Value(StoreKeys.URL, url, new SettingSource.Default()).shown())
          .isEqualTo("(hidden)");
    }
  }
}
