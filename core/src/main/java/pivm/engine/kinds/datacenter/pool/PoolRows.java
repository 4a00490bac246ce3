package pivm.engine.kinds.datacenter.pool;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.Family.Trait;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.model.reference.Link;
import pivm.proxmox.schema.ValueKind;

/** Resource pools. */
public final class PoolRows {
  /** From pve-manager, {@code PVE/API2/Pool.pm}. A guest's pool is declared in its own entry. */
  public static final ClusterCollection POOLS =
      new ClusterCollection("pool", "/pools", new PoolShape())
          .example("shop comment=Webshop")
          .keys(
              "[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+){0,2}",
              "a name made up of letters, digits, dots and dashes")
          .seenWith("/pool/{id}", "Pool.Audit")
          .changedWith("/pool/{id}", "Pool.Allocate")
          .newIds(
              "([A-Za-z0-9._-]+/){0,2}[A-Za-z][A-Za-z0-9._-]*",
              "a letter followed by letters, digits or dashes")
          .comment("comment", "Description")
          .ownField(PoolShape.STORAGE, ValueKind.TEXT, "The storages that its permissions cover")
          .form(PoolShape.STORAGE, CollectionField.Form.SET)
          .format(PoolShape.STORAGE, FieldFormat.named("pve-storage-id-list"))
          .links(
              Link.to(StorageRows.STORAGES.word(), PoolShape.STORAGE),
              Link.to("pools", Link.ID).each("(.+)/[^/]+"))
          .details(PoolShape.STORAGE)
          .rules(new PoolRules());

  public static final Family FAMILY =
      Family.of("pools", "Pools", "docs/guides/datacenter.md", POOLS)
          .with(Trait.SHIPPED, Trait.RESERVED_NAME, Trait.REQUIRED_IN_IMPORT, Trait.FEATURED);

  private PoolRows() {}
}
