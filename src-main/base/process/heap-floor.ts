import { setFlagsFromString } from 'node:v8'

/**
 * A broker's heap is small (9 MB), but V8 also counts what it reads from sockets and would run a full garbage collection after
 * every 10 MB received. Starting with a heap of this size avoids that, and saves a quarter of a busy broker's CPU time (measured).
 */
const heapFloorMegabytes = 64

/**
 * Affects every thread that is started later, so it is called only before one that needs it. With a changed flag, V8 also rejects the
 * precompiled code of Node's own modules, which doubles the CPU time that a thread needs to start. Such a thread must call
 * `trimHeapRegularly`, which needs `gc`.
 */
export const raiseHeapFloor = (): void => setFlagsFromString(`--initial-old-space-size=${heapFloorMegabytes} --expose-gc`)
