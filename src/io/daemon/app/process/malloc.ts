/**
 * Makes glibc give freed memory back to the system. Buffers, LevelDB and V8's compilers all use its `malloc`, which by
 * default keeps what they have freed: about 100 MB in a node that has run for an hour.
 */

/** The parameters of `mallopt` in glibc's malloc.h. */
const M_MMAP_THRESHOLD = -3;
const M_ARENA_MAX = -8;
/** A block of this size gets its own mapping, which `free` removes. By default, glibc raises this bound up to 32 MiB. */
const OWN_MAPPING_FROM_BYTES = 128 * 1024;

/** Returns a function that gives the free pages between used blocks back. Without glibc, that function does nothing. */
export function tuneMalloc(): () => void {
  const { emitWarning } = process; // oxlint-disable-line typescript/unbound-method -- it is only put back
  // Node.js would warn that `node:ffi` is experimental, in a line of plain text among the node's JSON lines.
  process.emitWarning = () => undefined;
  try {
    const { functions: glibc } = process.getBuiltinModule('node:ffi').dlopen('libc.so.6', {
      mallopt: { arguments: ['i32', 'i32'], return: 'i32' },
      malloc_trim: { arguments: ['u64'], return: 'i32' },
    });
    glibc.mallopt(M_MMAP_THRESHOLD, OWN_MAPPING_FROM_BYTES);
    glibc.mallopt(M_ARENA_MAX, 1);
    return () => void glibc.malloc_trim(0n);
  } catch {
    return () => undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}
