package pivm.gitops.git;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ManifestPatchTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"env\": \"TZ=CET\\u0000DB_PWD=hunter2\"",
        "\"env\": \"APP_KEY=two words hunter2\\u0000TZ=CET\"",
        "\"entrypoint\": \"server --password hunter2\"",
        "\"entrypoint\": \"server --password \\\"my hunter2\\\"\"",
        "\"args\": \"-object secret,id=disk,data=hunter2\"",
        "\"cipassword\": \"hunter2\"",
        "\"keyring\": \"hunter2\""
      })
  void hidesWhatPlansHide(String member) {
    assertThat(ManifestPatch.masked("+  { \"vmid\": 100, " + member + " },"))
        .doesNotContain("hunter2")
        .contains("\"vmid\": 100", "(hidden)");
  }

  @Test
  void leavesOtherValuesAsTheyAreWritten() {
    String line =
        "- \"env\": \"TZ=CET\\u0000A=\\\"$1\\\"\", \"description\": \"C:\\\\new\", \"cores\": 2";
    assertThat(ManifestPatch.masked(line)).isEqualTo(line);
  }
}
