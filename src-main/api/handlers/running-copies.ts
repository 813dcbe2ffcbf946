// Runs copies of records from one topic to another, each in its own worker process, and stops them on request. A copy has an id, which the
// contract calls `run`. Unlike a cancelled copy, a stopped one ends in an orderly way, so that the user can resume it later.
import { randomUUID } from 'node:crypto'
import type { ParsedOf } from '../../contract/contract.ts'
import type { DedicatedWorkers } from '../workers/dedicated-worker.ts'
import { cancelled, notFound, refused } from '../../base/failures.ts'
import type { CopyProgress } from '../../contract/views/copy.ts'
import type { Connections } from '../../connections/connections.ts'
import type { WorkerPort } from '../workers/worker-link.ts'

export class RunningCopies {
  readonly #connections: Pick<Connections, 'whileWritable'>
  readonly #workers: DedicatedWorkers
  readonly #workersByCopyId = new Map<string, WorkerPort>()

  constructor(connections: Pick<Connections, 'whileWritable'>, workers: DedicatedWorkers) {
    this.#connections = connections
    this.#workers = workers
  }

  /** Runs a copy, and yields its progress. The copy is stopped if its target connection becomes read-only. */
  async *run(request: ParsedOf<'transfer.copy'>, signal: AbortSignal): AsyncGenerator<CopyProgress, void> {
    const { run: copyId = randomUUID() } = request
    if (this.#workersByCopyId.has(copyId)) {
      const { resumeFile } = request
      throw refused(`a copy ${resumeFile === undefined ? `named ${copyId}` : `with ${resumeFile.path}`} is already running`)
    }
    const readOnlySignal = this.#connections.whileWritable(request.to.connection)
    const onReadOnly = () => void this.stop(copyId, signal).catch(() => undefined)
    readOnlySignal.addEventListener('abort', onReadOnly)
    try {
      const onWorker = (worker: WorkerPort) => void this.#workersByCopyId.set(copyId, worker)
      const options = { signal, writes: true, onWorker }
      let isDone = false
      for await (const progress of this.#workers.stream('transfer.copy', () => ({ ...request, run: copyId }), options)) {
        isDone = progress.done
        yield progress
      }
      // A READ_ONLY error would tell the caller that nothing was written. Some records may have been copied, so this is REFUSED instead.
      if (readOnlySignal.aborted && !isDone) throw refused(`the copy was stopped: ${cancelled(readOnlySignal).message}`)
    } finally {
      readOnlySignal.removeEventListener('abort', onReadOnly)
      this.#workersByCopyId.delete(copyId)
    }
  }

  async stop(copyId: string, signal: AbortSignal): Promise<null> {
    const worker = this.#workersByCopyId.get(copyId)
    if (worker === undefined) throw notFound('this copy is not running')
    await worker.call('transfer.stopCopy', { run: copyId }, signal)
    return null
  }
}
