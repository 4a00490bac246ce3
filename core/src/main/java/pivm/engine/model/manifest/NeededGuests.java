package pivm.engine.model.manifest;

import java.util.List;

/**
 * The field {@code needs} of an entry. {@link StartOrder} resolves the names in this field to
 * guests.
 *
 * @param names host names, VMIDs and ranges of VMIDs, as written
 * @param shared true if the field comes from the defaults or a profile. In that case, the list may
 *     include the guest itself
 */
public record NeededGuests(List<String> names, boolean shared) implements RecordText.Added {
  public static final NeededGuests NONE = new NeededGuests(List.of(), false);

  public NeededGuests {
    names = List.copyOf(names);
  }

  @Override
  public boolean asBefore() {
    return names.isEmpty();
  }
}
