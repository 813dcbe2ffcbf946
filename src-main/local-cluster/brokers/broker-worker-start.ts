import { runBundle } from '../../base/process/compiled-code.ts'

// Entry point of a broker's thread. It runs the bundled `broker-worker.ts` with V8's code cache.
runBundle(import.meta.dirname, 'broker-code.cjs', { isShared: true })
