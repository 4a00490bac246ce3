/**
 * Handles all input and output for images. This package finds images on the web, downloads them
 * into a cache, verifies and decompresses them, uploads them to Proxmox storages and keeps a record
 * of stored files.
 */
@NullMarked
package pivm.engine.run.workers.image;

import org.jspecify.annotations.NullMarked;
