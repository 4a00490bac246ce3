package pivm.engine.model.manifest.read;

import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.schema.ImageFields;
import pivm.engine.text.JsonTree;
import pivm.engine.text.calendar.CalendarExpression;

/** Reads image manifests. All errors are reported at once. */
public final class ImageReader {
  private final Findings found;
  private final List<DesiredImage> images = new ArrayList<>();
  private DesiredImages settings = DesiredImages.NONE;

  private ImageReader(Findings found) {
    this.found = found;
  }

  /**
   * Reads a file.
   *
   * @param file the file's name in findings
   */
  public static ReadManifest<DesiredImages> read(String file, String text) {
    return ReadManifest.of(
        file,
        text,
        () -> DesiredImages.NONE,
        (tree, found) -> {
          var reader = new ImageReader(found);
          reader.top(tree);
          return reader.result();
        });
  }

  private DesiredImages result() {
    return new DesiredImages(
        images,
        settings.storage(),
        settings.schedule(),
        settings.deletesObsolete(),
        settings.strict());
  }

  private void top(JsonTree tree) {
    switch (tree) {
      case JsonTree.Arr list -> entries(list);
      case JsonTree.Obj object -> object(object);
      default ->
          found.wrong(
              tree,
              "the manifest",
              "it must be a list of images, or {\"storage\": \"local\", \"images\": […]}");
    }
  }

  private void object(JsonTree.Obj object) {
    if (new MemberCheck(found).isLoneEntry(object, "images", "os")) {
      return;
    }
    Map<String, JsonTree.Member> members =
        new MemberCheck(found).read(object, ImageFields.SETTINGS.names(), "images", "$schema");
    var reader = new FieldReader(found, ImageFields.SETTINGS, "");
    String storage = reader.text(members.get("storage"));
    String schedule = reader.text(members.get("schedule"));
    checkSchedule(members.get("schedule"), schedule);
    boolean deletes = "delete".equals(reader.choice(members.get("obsolete")));
    boolean strict = Boolean.TRUE.equals(reader.flag(members.get("strict")));
    settings = new DesiredImages(List.of(), storage, schedule, deletes, strict);
    JsonTree.Member list = members.get("images");
    if (list == null) {
      found.error(object.start(), "images is missing; write \"images\": []");
    } else if (list.value() instanceof JsonTree.Arr array) {
      entries(array);
    } else {
      found.wrong(list.value(), "images", "it must be a list");
    }
  }

  /** This is only a warning, since the images can be applied all the same. */
  private void checkSchedule(JsonTree.@Nullable Member member, @Nullable String schedule) {
    if (member != null && schedule != null) {
      try {
        var _ = CalendarExpression.parse(schedule, ZoneOffset.UTC).forSystemd();
      } catch (IllegalArgumentException wrong) {
        found.warning(member.value().start(), "schedule: " + wrong.getMessage());
      }
    }
  }

  private void entries(JsonTree.Arr list) {
    for (JsonTree element : list.elements()) {
      if (element instanceof JsonTree.Obj entry) {
        found.setSubject(subject(entry));
        DesiredImage image = new ImageEntryReader(found, entry).read();
        if (image != null) {
          images.add(image);
        }
        found.setSubject("");
      } else {
        found.wrong(element, "an entry", "it must be an object");
      }
    }
  }

  private static String subject(JsonTree.Obj entry) {
    JsonTree.Member os = entry.find("os");
    JsonTree.Member version = entry.find("version");
    String name = os == null ? null : os.value().scalar();
    String number = version == null ? null : version.value().scalar();
    return name == null ? "" : "image " + name + (number == null ? "" : " " + number);
  }
}
