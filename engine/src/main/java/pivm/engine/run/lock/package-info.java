/**
 * The cluster lock, which allows only one run at a time for each cluster.
 *
 * <p>A manager checks its lock on the cluster ({@code PoolLock}) before each write. If a manager's
 * process is suspended just after this check and loses the lock, each running step may still send
 * one API call when the process resumes.
 */
@NullMarked
package pivm.engine.run.lock;

import org.jspecify.annotations.NullMarked;
