import { join } from 'node:path'
import { runWithCompiledCode } from '../../base/process/compiled-code.ts'
import { trimHeapRegularly } from '../../base/process/heap-trimmer.ts'
import type { ToWorker } from './messages.ts'
import { parentPort, type ParentPort } from './parent-port.ts'

/** By then, V8 has compiled what the first call needed. */
const saveAfterCallMs = 1_000

// Entry point of a worker process. It runs the bundled `serve-worker.ts` with V8's code cache.
const folder = process.env['BROKERBENCH_COMPILED_FOLDER'] ?? join(import.meta.dirname, '..', 'compiled')
const parent = parentPort()
const code = runWithCompiledCode(join(import.meta.dirname, 'worker-code.cjs'), folder, saveAfterFirstCall)
const { serveWorker } = code as { serveWorker(parent: ParentPort): void }
serveWorker(parent)
trimHeapRegularly()

function saveAfterFirstCall(save: () => void): void {
  let timer: NodeJS.Timeout | undefined
  parent.onMessage(message => {
    if ((message as ToWorker).kind === 'port') timer ??= setTimeout(save, saveAfterCallMs).unref()
  })
}
