package pivm.engine.kinds.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.create.TemplateNames;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.read.ManifestReader;

class NamedImagesTest extends ImagePlanScene {
  private static final String GUEST =
      """
      [{"type": "vm", "vmid": 310, "hostname": "a", "template": "OS", "node": "pve-1"}]\
      """;

  private Origin origin(String entry, boolean downloads) {
    DesiredImages images = declared("", entry);
    var names = new TemplateNames(ManifestReader.read("g.json", GUEST).value(), images, Map.of());
    return Objects.requireNonNull(
            names
                .resolved(
                    _ -> true,
                    (image, node) -> planner(images).newest(image, node, downloads, inventory()))
                .guest(310))
        .origin();
  }

  @Test
  void aNewGuestGetsTheNewestVersionThatItsPlanCanHave() {
    there("pve-1", "local:iso/os-0.9.iso", OLD, "local:iso/other-7.iso");
    assertThat(origin(ENTRY + "}", true)).isEqualTo(new Origin.Iso(NEW));
    assertThat(origin(ENTRY + "}", false)).isEqualTo(new Origin.Iso(OLD));
    silent = "no answer";
    assertThat(origin(ENTRY + "}", true)).isEqualTo(new Origin.Iso(OLD));
  }

  @Test
  void withoutAFileTheGuestSaysWhatIsMissing() {
    there("pve-2", OLD);
    assertThat(origin(ENTRY + "}", false).toString()).contains("pivm apply images", "unread=false");
    assertThat(origin(ENTRY + ", \"node\": \"pve-2\"}", true).toString())
        .contains("isn't declared for pve-1");
    silent = "no answer";
    assertThat(origin(ENTRY + "}", true).toString()).contains("no answer", "unread=true");
  }

  @Test
  void theFileOfARemovedEntryStaysWhileAGuestNamesIt() {
    brought("pve-1", OLD, "1.0");
    offer = new OfferedFile("b.iso", "https://h/b.iso", "", SUM, 1000L, "tag");
    DesiredImages others =
        declared("\"obsolete\": \"delete\",", "{\"os\": \"b\", \"url\": \"https://h/b.iso\"}");
    assertThat(ids(plan(others))).anyMatch(id -> id.endsWith("/delete"));
    guests = GUEST;
    assertThat(ids(plan(others))).noneMatch(id -> id.endsWith("/delete"));
  }
}
