import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { StartWorker } from '../../../src-main/api/workers/worker-process.ts'
import { startNodeWorker } from '../../../src-main/api/workers/worker-process.ts'
import { buildTool } from '../project/build-tool.mjs'

const root = join(import.meta.dirname, '..', '..', '..')

export interface CrashingWorkers {
  readonly start: StartWorker
  remove(): void
}

/** The worker process as shipped, except that `crashing-decoder.ts` replaces one of the decoders. */
export async function buildCrashingWorkers(): Promise<CrashingWorkers> {
  // Inside node_modules, because native packages are looked up from the folder of the worker.
  const cache = join(root, 'node_modules', '.cache')
  mkdirSync(cache, { recursive: true })
  const folder = mkdtempSync(join(cache, 'brokerbench-worker-'))
  const source = join(import.meta.dirname, 'source-worker.ts')
  const entry = await buildTool(source, folder, 'worker.mjs', [
    {
      name: 'crashing-decoder',
      enforce: 'pre',
      resolveId: id => (id.endsWith('/message-pack.ts') ? join(root, 'test', 'integration', 'crashing-decoder.ts') : null),
    },
  ])
  return {
    start: () => startNodeWorker(entry),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  }
}
