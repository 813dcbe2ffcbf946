import { stat } from 'node:fs/promises'
import { emitted, newest } from '../../base/calls/emitted.ts'
import type { HandlersOf } from '../../base/calls/handlers.ts'
import { badInput, cancelled, refused } from '../../base/failures.ts'
import { discardPath } from '../../base/files/file-operations.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { jobsMax } from '../../contract/limits.ts'
import type { SliceProgress } from '../../contract/views/slices.ts'
import { snapshotFolder } from '../../local-cluster/snapshots/snapshot-check.ts'
import { openBundle } from '../../transfer/slices/bundle/open-bundle.ts'
import type { Slice } from '../../transfer/slices/bundle/slice.ts'
import { openStaged } from '../../transfer/slices/bundle/staged-slice.ts'
import { directoryEndpoint } from '../../log-files/opened-directory.ts'
import { newStagingFolder } from '../../settings/directories.ts'
import { localConnection } from '../../connections/connections.ts'
import { checkImport, findExistingTopics } from '../../transfer/slices/import/check-import.ts'
import { importSlice, type ImportTarget } from '../../transfer/slices/import/import-slice.ts'
import { noProgress, summarizeSlice } from '../../transfer/slices/slice-meter.ts'
import { withUnfinishedFile } from '../../transfer/export/export.ts'
import { limitConcurrency, createDedicatedWorkers } from '../workers/dedicated-worker.ts'
import { WorkerLost } from '../workers/worker-watch.ts'
import { streamWithinLimit, getRegistries, getWorkerPool } from '../worker-pool.ts'
import type { Workbench } from '../workbench.ts'

type TakeRequest = ParsedOf<'slices.take'>
type Names = ParsedOf<'slices.open'>['names']

/** A dedicated worker reads each slice into a file or folder. The main process then imports it. */
export function sliceHandlers(workbench: Workbench): HandlersOf<'slices'> {
  const { host } = workbench
  const { resolvePath } = getWorkerPool(workbench)
  const enter = limitConcurrency(jobsMax, `${jobsMax} slices are already being taken`)
  const limited = <Item>(items: () => AsyncIterable<Item>) => streamWithinLimit(enter, items, describeWorkerCrash)
  const findExisting = async (names: readonly string[]) =>
    host === undefined ? [] : await findExistingTopics(localTarget(workbench).client, names)
  return {
    async 'slices.preview'(request, { signal }) {
      const { workers, connection } = createReader(workbench, request)
      const leave = enter()
      const preview = await workers.call('slices.preview', { ...request, connection }, signal).finally(leave)
      return { ...preview, takenNames: await findExisting(preview.topics.map(it => it.name)) }
    },
    async *'slices.take'(request, { signal }) {
      const { target } = request
      if (target.kind === 'local') return yield* limited(() => takeIntoCluster(workbench, request, target.names, signal))
      const path = resolvePath(target.path)
      yield* limited(() => withUnfinishedFile(path, () => read(workbench, { ...request, target: { ...target, path } }, signal)))
    },
    async 'slices.inspect'(request) {
      const path = resolvePath(request.path)
      const slice = await openBundle(path)
      await slice.close()
      const summary = summarizeSlice(slice.contents)
      return {
        ...summary,
        path,
        sizeBytes: (await stat(path)).size,
        takenNames: await findExisting(summary.topics.map(it => it.name)),
      }
    },
    'slices.open': ({ path, names }, { signal }) =>
      limited(() => runImport(workbench, () => openBundle(resolvePath(path)), { names, signal, before: noProgress })),
  }
}

const describeWorkerCrash = (error: unknown): unknown =>
  error instanceof WorkerLost ? refused(`the slice was not taken: ${error.message}`) : error

function localTarget(workbench: Workbench): ImportTarget {
  const { host, clusters } = workbench
  if (host === undefined) throw refused('this window has no local cluster', 'Write a bundle instead.')
  return { host, client: clusters.client(localConnection), registry: getRegistries(workbench).find(localConnection)?.client }
}

/** Workers read a snapshot like an opened directory, under the name of a connection that only they know. */
function createReader(workbench: Workbench, { connection, snapshot }: Pick<TakeRequest, 'connection' | 'snapshot'>) {
  const { host } = workbench
  const { workerOptions } = getWorkerPool(workbench)
  if (snapshot === null) return { workers: createDedicatedWorkers(workerOptions), connection }
  if (host === undefined || connection !== localConnection) throw badInput('only the local cluster has snapshots')
  const source = {
    ...workerOptions.sourceOf(connection),
    name: `snapshot ${snapshot}`,
    directory: snapshotFolder(host.shape.dataDirectory, snapshot),
    bootstrap: `${directoryEndpoint.host}:${directoryEndpoint.port}`,
    security: {},
    // A snapshot from before a reset has a different cluster id.
    pin: { advice: 'Try again.' },
    registry: null,
    // A worker may be reused after the name has been given to another snapshot.
    edition: Date.now(),
  }
  return {
    workers: createDedicatedWorkers({ ...workerOptions, sourceOf: () => source, pinOf: undefined }),
    connection: 'snapshot',
  }
}

function read(workbench: Workbench, request: TakeRequest, signal: AbortSignal): AsyncIterable<SliceProgress> {
  const { workers, connection } = createReader(workbench, request)
  // With `writes`, a lost worker is not replaced. A replacement would read everything from the source again.
  return workers.stream('slices.take', () => ({ ...request, connection }), { signal, writes: true })
}

async function* takeIntoCluster(workbench: Workbench, request: TakeRequest, names: Names, signal: AbortSignal) {
  const target = localTarget(workbench)
  await checkImport(target, { topics: (request.topics ?? []).map(topic => localName(names, topic)), groups: [] })
  const stagingFolder = newStagingFolder(target.host.shape.dataDirectory)
  try {
    let before = noProgress
    for await (before of read(workbench, { ...request, stagingFolder }, signal)) if (before.report === null) yield before
    yield* runImport(workbench, () => openStaged(stagingFolder), { names, signal, before })
  } finally {
    await discardPath(stagingFolder, { recursive: true })
  }
}

const localName = (names: Names, topic: string): string => (Object.hasOwn(names, topic) ? names[topic] : undefined) ?? topic

interface ImportOptions {
  readonly names: Names
  readonly signal: AbortSignal
  /** The last progress report of the reading phase. */
  readonly before: SliceProgress
}

function runImport(
  workbench: Workbench,
  open: () => Promise<Slice>,
  { names, signal, before }: ImportOptions,
): AsyncIterable<SliceProgress> {
  const target = localTarget(workbench)
  const startMs = performance.now() - before.tookMs
  const run = async (emit: (progress: SliceProgress) => void, both: AbortSignal) => {
    const slice = await open()
    // The report of the reading phase has the unreviewed names that the stored one omits.
    const { masked, masking } = before.report ?? slice.contents
    const summary = summarizeSlice({ ...slice.contents, masked, masking })
    const topics = summary.topics.map(topic => ({ ...topic, name: localName(names, topic.name) }))
    const recordsTotal = topics.reduce((sum, it) => sum + it.records, 0)
    const report = (now: Partial<SliceProgress>) =>
      emit({ ...before, phase: 'placing', recordsTotal, tookMs: performance.now() - startMs, report: null, ...now })
    report({ records: 0, fraction: 0 })
    const sampler = workbench.monitors.find(localConnection)?.sampler
    const resumeRates = sampler?.ignoreGrowth(topics.map(({ name }) => name))
    const notes = await importSlice(slice, target, { names, signal: both, onProgress: report })
      .finally(resumeRates)
      .finally(() => slice.close())
    // An import slows a poll down, and the sampler then backs off, so the new groups would appear late.
    sampler?.sampleNow()
    const all = [...(before.report?.notes ?? []), ...notes]
    report({ phase: 'done', records: recordsTotal, fraction: 1, report: { ...summary, topics, bundle: null, notes: all } })
  }
  const replaced = workbench.clusters.untilReplaced(localConnection)
  const runUntilReplaced: typeof run = (emit, both) =>
    run(emit, AbortSignal.any([both, replaced])).catch((error: unknown) => {
      throw replaced.aborted ? cancelled(replaced) : error
    })
  return emitted(signal, runUntilReplaced, newest)
}
