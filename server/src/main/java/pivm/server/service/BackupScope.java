package pivm.server.service;

import java.util.List;

/**
 * When a guest is backed up, and what its backups leave out.
 *
 * @param known false if the user can't see the jobs, or they weren't read
 * @param schedules those of its jobs
 */
public record BackupScope(boolean known, List<String> schedules, List<Omission> omissions) {
  /**
   * A disk or path that isn't backed up.
   *
   * @param field the field of the entry that can include it; empty if the user has no such way
   * @param value that field's value which includes it
   */
  public record Omission(String name, String reason, String field, String value) {}
}
