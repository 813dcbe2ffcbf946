import { setFlagsFromString } from 'node:v8'

/**
 * A broker's heap is small (9 MB). V8 counts socket buffers towards the heap's growth, so it would run a full garbage collection after
 * every 10 MB received. Starting with a heap of this size avoids that, and saves a quarter of a busy broker's CPU time (measured).
 */
const heapFloorMegabytes = 64

/**
 * Sets the initial heap size of every thread that is started from now on. Call it only just before starting a thread that needs it:
 * once a flag has changed, V8 rejects the precompiled code of Node's own modules, which doubles the CPU time for starting a thread.
 *
 * Such a thread must call `trimHeapRegularly`, which needs the `gc` function that `--expose-gc` provides.
 */
export const raiseHeapFloor = (): void => setFlagsFromString(`--initial-old-space-size=${heapFloorMegabytes} --expose-gc`)
