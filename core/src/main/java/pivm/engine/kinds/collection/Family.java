package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.plan.ObjectKind;

/** Collections that share a manifest, such as the zones, vnets and subnets of SDN. */
public final class Family {
  private final String word;
  private final String title;
  private final String docs;
  private final List<ClusterCollection> rows;
  private FamilyCommit commit = FamilyCommit.IMMEDIATE;
  private Check check = _ -> List.of();
  private Set<Trait> traits = Set.of();
  private @Nullable Function<String, List<String>> promiseParser;

  /** Special treatment that a family can ask for. */
  public enum Trait {
    /** Every new manifest folder gets its empty manifest. Others are created at their first use. */
    SHIPPED,
    /** Its name never means a guest, and a file with its list is always taken for its manifest. */
    RESERVED_NAME,
    /** An import of everything is incomplete if it lacks the privileges to read this family. */
    REQUIRED_IN_IMPORT,
    /** It is listed first, shown in the overview even if undeclared, and named in every tool. */
    FEATURED
  }

  /** Compares a manifest's entries with each other, without a cluster. */
  public interface Check {
    List<Finding> of(Function<ClusterCollection, DesiredObjects> declared);
  }

  private Family(String word, String title, String docs, List<ClusterCollection> rows) {
    this.word = word;
    this.title = title;
    this.docs = docs;
    this.rows = rows;
  }

  /**
   * @param word names the manifest, the schema, and all the rows on the command line
   * @param title the heading on the web page and in the reference
   * @param docs the family's page in the manual
   * @param rows each row comes after the rows that it refers to
   */
  public static Family of(String word, String title, String docs, ClusterCollection... rows) {
    var family = new Family(word, title, docs, List.of(rows));
    family.rows.forEach(row -> row.join(family));
    return family;
  }

  /** Only called where the family is defined. */
  public Family committedBy(FamilyCommit own) {
    commit = own;
    return this;
  }

  /** Only called where the family is defined. */
  public Family checkedBy(Check own) {
    check = own;
    return this;
  }

  /** Only called where the family is defined. */
  public Family with(Trait... own) {
    traits = Set.of(own);
    return this;
  }

  /**
   * Gives the manifest a list of promises. Only called where the family is defined.
   *
   * @param parser returns the warnings, or throws an {@link IllegalArgumentException} that says
   *     what is wrong with one
   */
  public Family promising(Function<String, List<String>> parser) {
    promiseParser = parser;
    return this;
  }

  public List<String> checkPromise(String sentence) {
    return promiseParser == null ? List.of() : promiseParser.apply(sentence);
  }

  /** Returns the manifest's members besides its {@link #lists}. */
  public List<String> settings() {
    return promiseParser == null
        ? List.of("$schema", "defaults", "others")
        : List.of("$schema", "defaults", "others", Promises.LIST);
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }

  public Check check() {
    return check;
  }

  public FamilyCommit commit() {
    return commit;
  }

  public ClusterCollection row(ObjectKind kind) {
    return rows.stream().filter(row -> row.kind().equals(kind)).findFirst().orElseThrow();
  }

  public String word() {
    return word;
  }

  public String title() {
    return title;
  }

  public String docs() {
    return docs;
  }

  public List<ClusterCollection> rows() {
    return rows;
  }

  public String manifest() {
    return "cluster/" + word + ".json";
  }

  /** True if the manifest has several lists. Each of them is then optional. */
  public boolean isShared() {
    return rows.size() > 1;
  }

  public List<String> lists() {
    return rows.stream().map(ClusterCollection::list).toList();
  }

  @Override
  public String toString() {
    return word;
  }
}
