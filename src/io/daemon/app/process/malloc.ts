/**
 * Makes glibc give freed memory back to the system. Buffers, LevelDB and V8's compilers all use its `malloc`, which by
 * default keeps what they have freed: about 100 MB in a node that has run for an hour.
 */

/** The parameters of `mallopt` in glibc's malloc.h. */
const M_TRIM_THRESHOLD = -1;
const M_MMAP_THRESHOLD = -3;
const M_ARENA_MAX = -8;
/**
 * A block of this size gets its own mapping, which `free` removes, and this much free memory at the end of the heap is given
 * back. In a flood, the page faults of new mappings would cost a tenth of the processor time.
 */
const GIVEN_BACK_FROM_BYTES = { calm: 128 * 1024, busy: 16 * 1024 * 1024 };

export interface Malloc {
  /** While the process is busy, large blocks are kept for reuse. */
  readonly setBusy: (isBusy: boolean) => void;
  /** Gives the free pages between used blocks back. */
  readonly trim: () => void;
}

/** Without glibc, the returned functions do nothing. */
export function tuneMalloc(): Malloc {
  const { emitWarning } = process; // oxlint-disable-line typescript/unbound-method -- it is only put back
  // Node.js would warn that `node:ffi` is experimental, in a line of plain text among the node's JSON lines.
  process.emitWarning = () => undefined;
  try {
    const { functions: glibc } = process.getBuiltinModule('node:ffi').dlopen('libc.so.6', {
      mallopt: { arguments: ['i32', 'i32'], return: 'i32' },
      malloc_trim: { arguments: ['u64'], return: 'i32' },
    });
    const setBusy = (isBusy: boolean): void => {
      for (const parameter of [M_MMAP_THRESHOLD, M_TRIM_THRESHOLD])
        glibc.mallopt(parameter, GIVEN_BACK_FROM_BYTES[isBusy ? 'busy' : 'calm']);
    };
    glibc.mallopt(M_ARENA_MAX, 1);
    setBusy(false);
    return { setBusy, trim: () => void glibc.malloc_trim(0n) };
  } catch {
    return { setBusy: () => undefined, trim: () => undefined };
  } finally {
    process.emitWarning = emitWarning;
  }
}
