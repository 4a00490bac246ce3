package pivm.engine.model.manifest.edit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepeatedFieldsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          setup.packages=git cores=2 setup.packages=curl | setup.packages=git,curl cores=2
          lxc=lxc.a:1 lxc=lxc.b:2                        | lxc=lxc.a:1,lxc.b:2
          options.tags=a options.tags=b                  | options.tags=a;b
          options.tags=+a options.tags=-b                | options.tags=+a options.tags=-b
          needs= needs=db                                | needs= needs=db
          cores=1 cores=2                                | cores=1 cores=2
          """)
  void onlyTheItemsOfAListAreJoined(String typed, String joined) {
    assertThat(RepeatedFields.ofGuest(List.of(typed.split(" ", -1))))
        .containsExactly(joined.split(" ", -1));
  }
}
