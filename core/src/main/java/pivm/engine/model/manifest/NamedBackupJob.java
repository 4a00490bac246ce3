package pivm.engine.model.manifest;

/**
 * The backup job specified in a guest's entry.
 *
 * @param id empty if the entry doesn't name a job
 */
public record NamedBackupJob(String id) implements RecordText.Added {
  public static final NamedBackupJob NONE = new NamedBackupJob("");

  @Override
  public boolean asBefore() {
    return id.isEmpty();
  }
}
