import { runBundle } from '../../base/process/compiled-code.ts'

// Entry point of a scan's worker thread. It runs the bundled `entry-points/scan-thread-code.ts` with V8's code cache.
runBundle(import.meta.dirname, 'scan-thread-code.cjs')
