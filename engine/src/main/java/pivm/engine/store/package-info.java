/**
 * Persistent data about a cluster, behind a single interface: {@link pivm.engine.store.Store}. The
 * content of the documents is defined by the classes that use them.
 *
 * <p>Each cluster has its own {@code Store}. Names aren't unique, so a cluster is identified by its
 * CA certificate's fingerprint.
 *
 * <p>{@code Stores} opens files or PostgreSQL. The database's {@code Leases} only share out work:
 * the lock in the cluster has the last word, and {@code OwnLocks} stays in {@code Store.local()},
 * because an expired lease doesn't prove that its holder is dead.
 *
 * <p>{@code RecordCodec.COMMON} converts records to JSON. Tests compare this JSON with the data
 * that released versions of PIVM wrote.
 *
 * <p>{@code NodeStore} keeps what nodes share in the cluster file system. Keep this data small and
 * write it only when it changes: each write goes to every node's disk.
 */
@NullMarked
package pivm.engine.store;

import org.jspecify.annotations.NullMarked;
