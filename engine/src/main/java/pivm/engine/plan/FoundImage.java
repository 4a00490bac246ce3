package pivm.engine.plan;

import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.create.TemplateNames;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.proxmox.json.Json;

/**
 * An image for a new guest.
 *
 * @param volume {@code local:vztmpl/FILE}
 * @param declaration the image manifest entry that downloads it; null if the image already exists
 * @param name the name to write instead of the volume, which then only says what kind of source it
 *     is; null to write the volume
 */
public record FoundImage(String volume, Json.@Nullable Obj declaration, @Nullable String name) {
  public FoundImage(String volume, Json.@Nullable Obj declaration) {
    this(volume, declaration, null);
  }

  /**
   * Returns what the name of a guest or of a declared image means; null if there is none.
   *
   * @throws PivmException if several have it
   */
  public static @Nullable FoundImage named(String name, TemplateNames.Meaning meaning) {
    return switch (meaning) {
      case TemplateNames.Unknown _ -> null;
      case TemplateNames.Unclear(String reason) ->
          throw ManifestTexts.refused(
              ExitCode.FAILED, "The new guest's template is unclear: " + reason + ".", "");
      case TemplateNames.Source _, TemplateNames.Image _ ->
          new FoundImage(meaning.sample(), null, name);
    };
  }

  /** The value of the entry's {@code template}. */
  public String template() {
    return name == null ? volume : name;
  }

  /** Renames the declaration, since an entry for another node may have its name. */
  FoundImage declaredAs(String os) {
    return declaration == null ? this : new FoundImage(volume, declaration.with("os", Json.of(os)));
  }
}
