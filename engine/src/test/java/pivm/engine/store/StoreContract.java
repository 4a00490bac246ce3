package pivm.engine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import pivm.proxmox.json.Json;

/** Common behaviour of all stores. */
abstract class StoreContract {
  private static final String DOCUMENT = "updates/hosts";

  /** Opens the same store like another process. */
  abstract Store open();

  private static Json.Obj form(String text) {
    return Json.object().put("text", text).build();
  }

  @Test
  void whatWasNeverWrittenIsNull() {
    assertThat(open().read(DOCUMENT)).isEqualTo(Json.Null.NULL);
    assertThat(open().journals()).isEmpty();
    assertThat(open().holder()).isNull();
  }

  @Test
  void aDocumentIsReadAsItWasWrittenLast() {
    open().change(DOCUMENT, _ -> form("first"));
    open().change("updates", _ -> Json.array(List.of(form("of a name that begins the same"))));
    open().change(DOCUMENT, before -> form(before.asObject().text("text") + ", then\nünicode"));

    assertThat(open().read(DOCUMENT)).isEqualTo(form("first, then\nünicode"));
    assertThat(open().read("updates").objects()).hasSize(1);
  }

  @Test
  void aChangeThatFailsChangesNothing() {
    open().change(DOCUMENT, _ -> form("good"));
    assertThatThrownBy(() ->
            open()
                .change(
                    DOCUMENT,
                    _ -> {
                      throw new IllegalStateException("no");
                    }))
        .isInstanceOf(IllegalStateException.class);
    assertThat(open().read(DOCUMENT)).isEqualTo(form("good"));
  }

  @Test
  void changesOfManyAtOnceAreAllKept() throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (int one = 0; one < 8; one++) {
      String name = "of " + one;
      threads.add(
          Thread.ofPlatform()
              .start(() ->
                  IntStream.range(0, 5)
                      .forEach(count ->
                          open()
                              .change(
                                  DOCUMENT,
                                  all -> all.asObject().with(name + "/" + count, Json.of(true))))));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(open().read(DOCUMENT).asObject().members()).hasSize(40);
  }

  @Test
  void aJournalGrowsAndIsFoundByItsName() {
    try (Store.Lines journal = open().append("20260102T030405Z-b")) {
      journal.write("one", true);
      assertThat(open().journal("20260102T030405Z-b")).isEqualTo("one\n");
      journal.write("two", false);
    }
    open().append("20260102T030405Z-a").close();
    try (Store.Lines journal = open().append("20260102T030405Z-b")) {
      journal.write("three", true);
    }
    assertThat(open().journals()).containsExactly("20260102T030405Z-a", "20260102T030405Z-b");
    assertThat(open().journal("20260102T030405Z-b").lines()).containsExactly("one", "two", "three");
    assertThat(open().journal("20260102T030405Z-a")).isEmpty();
  }

  @Test
  void onlyOneHasTheLockAndOthersReadWho() {
    String me = "process " + ProcessHandle.current().pid() + ", apply";
    try (var _ = open().lock("apply")) {
      assertThat(open().holder()).isEqualTo(me);
      assertThatThrownBy(() -> open().lock("apply"))
          .isInstanceOf(Store.Busy.class)
          .hasMessageContaining(me)
          .hasMessageContaining("Wait until it has finished");
    }
    assertThat(open().holder()).isNull();
    open().lock("apply").close();
  }

  @Test
  void journalsAreListedInPages() {
    List.of("1-a", "2-b", "3-c").forEach(name -> open().append(name).close());
    assertThat(open().journalPage(null, 2)).containsExactly("3-c", "2-b");
    assertThat(open().journalPage("2-b", 2)).containsExactly("1-a");
    assertThat(open().journalsEndingWith("b")).containsExactly("2-b");
  }
}
