package pivm.gitops.reason;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ManifestCommitsTest {
  @Test
  void aChangedFieldBelongsToItsOwnEntryOrToNone() {
    List<String> diff =
        List.of(
            "@@ -1 +1 @@",
            "   {",
            "     \"vmid\": 107,",
            "-    \"memory\": 1024",
            "+    \"memory\": 1536",
            "   },",
            "   {",
            "+    \"cores\": 2,",
            "     \"vmid\": 108");
    assertThat(ManifestCommits.fields(diff)).hasToString("{0=[cores], 107=[memory]}");
  }
}
