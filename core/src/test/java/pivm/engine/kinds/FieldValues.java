package pivm.engine.kinds;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionReader;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.proxmox.schema.ValueConstraint;

/**
 * Random values for the fields of collections. The normal build always uses the same; {@code
 * -Dpivm.seed=N} gives others.
 */
public final class FieldValues {
  public static final long SEED = Long.getLong("pivm.seed", 1);

  /** Any of these is tried for any field. */
  private static final List<String> VALUES =
      """
      null|true|false|0|1|4|-1|600|'007'|'0'|''|'yes'|'no'|'word'|'two words'|'a,b'|'a\\nb'|' à '
      'Büro'|'Büro – х'|'/'|'/mnt/x'|'/mnt/x/'|'8k'|'3k'|'raw'|'qcow2'|'subvol'|'stop'|'zstd'|'tcp'
      'images'|'backup'|'none'|['iso', 'snippets']|'images,rootdir'|'import'|['/a,b', '', '/–']
      'iso=i,backup=b'|{'images': 'disks'}|'iso=../x'|'keep-last=0'|'keep-all=0,keep-daily=02'
      'keep-all=true'|'keep-all=1,keep-last=1'|'keep-last=1, keep-yearly=0'|'default=1.5'
      'max-workers=2'|'storage=local'|'on,storage=local'|'02:00'|'*/15'|'sat..mon 1:5 UTC'|'24:00'
      'semi-annually'|'{{node}}\\\\n'|'{{name}}'|'C:\\\\x'|'a@b.c;root'|'10.0.0.1 10.0.0.2:6789'
      {'secret': 'env:NAS'}|102|'LONG'|'10.0.0.9'|'FD00:0::9'|'0.0.0.0'|'10.0.0.0/24'|'Lab.example'
      'root@pam'|'b@x.y, a@x.y'|'B;a'|'http://a.invalid'|'X-A:b'|'Error, info'|'type= b , a'|'utc'
      'Sat,mon 8 - 9:5'|'bc:24:11'|'02:aa:bb:cc:dd:ee'|1.50|65000|'a\\n\\n #b\\n'
      """
          .replace("LONG", "ü".repeat(100))
          .lines()
          .flatMap(line -> Stream.of(line.split("\\|")))
          .toList();

  private final Random random = new Random(SEED);

  /**
   * Returns the entry with a value for the field that {@code validate} accepts; the entry itself if
   * none is found.
   */
  public Json.Obj vary(ClusterCollection row, Json.Obj entry, CollectionField field, int tries) {
    for (int i = 0; i < tries; i++) {
      Json.Obj longer = entry.with(field.name(), value(field));
      Json entries = row.isOnly() ? longer.without("id") : Json.array(List.of(longer));
      if (!CollectionReader.read(
              row, "", JsonText.write(Json.object().put(row.list(), entries).build()))
          .hasErrors()) {
        return longer;
      }
    }
    return entry;
  }

  private Json value(CollectionField field) {
    if (field.knownParts().isEmpty() || random.nextInt(4) == 0) {
      return value(field.constraint());
    }
    return Json.of(
        new TreeMap<>(field.knownParts())
            .values().stream()
                .filter(part -> part.required() || random.nextInt(3) == 0)
                .map(part -> part.name() + "=" + value(part.constraint()).asText())
                .collect(Collectors.joining(",")));
  }

  /** Prefers the choices, the limits and the default that the schema names. */
  private Json value(ValueConstraint limits) {
    List<String> own =
        Stream.concat(
                limits.words().stream(),
                Stream.of(limits.minimum(), limits.maximum(), limits.defaultText()))
            .filter(Objects::nonNull)
            .toList();
    return own.isEmpty() || random.nextBoolean()
        ? JsonText.read(VALUES.get(random.nextInt(VALUES.size())).replace('\'', '"'))
        : Json.of(own.get(random.nextInt(own.size())));
  }
}
