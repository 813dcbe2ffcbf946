// Prints the records that `browse` has selected, either through the running app or in this process.
import type { BrowseItem, PrintedOutcome, ScanProgress } from '../../../contract/views/browse.ts'
import { type PrintSettings, printRecords } from '../../../transfer/browse/print-records.ts'
import type { FollowOptions } from '../../../transfer/browse/follow-records.ts'
import type { RecordSelection } from '../../../records/search/record-selection.ts'
import type { CommandCluster } from '../../connection/command-cluster.ts'
import { type OpenCluster, openCluster, openWithoutCluster } from '../../connection/open-cluster.ts'
import { type AppCalls, connectToApp } from '../../connection/running-cluster.ts'
import { CommandFailure } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { type parseSelection, type SelectionFlags, selectDecoding, toDecoderInput } from './selection-options.ts'
import { listDecodersOfSet, openTopicSet, type TypedTopicSet } from './topic-set-options.ts'

type ParsedSelection = ReturnType<typeof parseSelection>
type DecoderFlags = Pick<SelectionFlags, 'key-decoder' | 'value-decoder'>

export interface BrowseJob {
  readonly target: string | TypedTopicSet
  readonly selection: Omit<ParsedSelection, 'start' | 'partitions'> &
    Pick<RecordSelection, 'start' | 'partitions'> &
    Partial<Pick<RecordSelection, 'isolation' | 'plan'>>
  readonly settings: PrintSettings
  /** For the topics that `decodersByTopic` doesn't list. */
  readonly decoders: DecoderFlags
  readonly decodersByTopic: ReadonlyMap<string, DecoderFlags>
  readonly write: CommandIo['write']
  readonly onProgress: (progress: ScanProgress) => void
  readonly measuresSize: boolean
  readonly follow: FollowOptions | undefined
}

/** Resolves with the outcome of the existing records. With `follow`, that happens only after an interruption, or if it has a `problem`. */
export function runBrowseJob(cluster: CommandCluster, job: BrowseJob): Promise<PrintedOutcome> {
  const { secretsHolder } = cluster.resolved
  return secretsHolder === undefined ? browseHere(cluster, job) : browseInApp(connectToApp(secretsHolder), cluster, job)
}

const findDecoders = (job: BrowseJob, topic: string): DecoderFlags => job.decodersByTopic.get(topic) ?? job.decoders

async function browseHere(cluster: CommandCluster, job: BrowseJob): Promise<PrintedOutcome> {
  const { target, selection, settings, write, onProgress, measuresSize, follow } = job
  const print = async (request: Parameters<typeof printRecords>[0]) => {
    if (follow === undefined) return await printRecords(request, settings, write)
    const { followRecords } = await import('../../../transfer/browse/follow-records.ts')
    return await followRecords(request, settings, write, follow)
  }
  const { io } = cluster.context
  const decodeWith = (source: OpenCluster) => (topic: string) => selectDecoding(findDecoders(job, topic), source, topic)
  const common = { signal: io.signal, threads: io.scanThreads, onProgress, measuresSize }
  if (typeof target === 'string') {
    const source = await openCluster(cluster, [target])
    const request = { ...common, client: source.client, decoding: decodeWith(source)(target) }
    return await print({ ...request, selection: { topic: target, ...selection } })
  }
  const source = await openTopicSet(cluster, target)
  const createDecoding = decodeWith(source)
  // An invalid decoder fails before any topic is read.
  for (const topic of ['', ...job.decodersByTopic.keys()]) createDecoding(topic)
  const request = { ...common, client: source.client, createDecoding }
  return await print({ ...request, selection: { topics: source.topics, ...selection } })
}

async function browseInApp(app: AppCalls, { context }: CommandCluster, job: BrowseJob): Promise<PrintedOutcome> {
  const { target, settings, measuresSize, follow } = job
  const { partitions, untilOffset, newest, isolation, ...selection } = job.selection
  // The app would show the records of an unknown decoder in hex.
  const { decoders: known } = await openWithoutCluster(context)
  for (const flags of [job.decoders, ...job.decodersByTopic.values()])
    for (const choice of [flags['key-decoder'], flags['value-decoder']]) known.checkChoice(choice)
  const isSet = typeof target !== 'string'
  const names = isSet ? (await listDecodersOfSet(app, target, job.decoders)).topics.names : [target]
  const decoders = names.map(topic => ({ topic, ...toDecoderInput(findDecoders(job, topic)) }))
  const { hasFilter: _hasFilter, ...format } = settings
  const lines = {
    ...format,
    decoders,
    isSet,
    isolation,
    untilOffset,
    newest,
    measuresSize,
    follow: follow?.topics,
    muted: follow?.muted,
  }
  const outputFailed = new AbortController()
  const signal = AbortSignal.any([context.io.signal, outputFailed.signal])
  let lastWrite = Promise.resolve()
  let printed: PrintedOutcome | undefined
  // The result resolves when the output can take the next item.
  const onItem = (item: BrowseItem): unknown => {
    if (item.kind === 'progress') job.onProgress(item)
    if (item.kind === 'printed') {
      printed = item
      follow?.onPrinted(item)
    }
    if (item.kind === 'notes') follow?.onNotes(item)
    if (item.kind === 'lines')
      lastWrite = lastWrite
        .then(() => (outputFailed.signal.aborted ? undefined : job.write(item.text)))
        .catch((error: unknown) => outputFailed.abort(error))
    return lastWrite
  }
  const input = {
    ...selection,
    ...toDecoderInput(job.decoders),
    partitions: partitions && [...partitions],
    connection: app.connection,
    topic: names[0] ?? '',
    lines,
  }
  const [result] = await Promise.allSettled([app.run('records.browse', input, { signal, onItem })])
  await lastWrite
  outputFailed.signal.throwIfAborted()
  if (follow !== undefined && printed !== undefined) {
    if (signal.aborted || printed.problem !== null) return printed
    if (result.status === 'rejected') throw result.reason
    throw new CommandFailure('the app has stopped following')
  }
  if (result.status === 'fulfilled' && result.value.kind === 'printed') return result.value
  if (result.status === 'rejected' && !signal.aborted) throw result.reason
  throw new CommandFailure('partial result: the search was interrupted')
}
