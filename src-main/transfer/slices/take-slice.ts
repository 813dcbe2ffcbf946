// Takes a slice: the selected records of some topics, with their configs, their schemas and the offsets of their groups.
// `readSlice` has these steps, while a *meter* reports the progress and measures the rate:
// 1. It plans the offset ranges to read.
// 2. If private data is to be masked, it makes a first pass over the records, the *survey*, so that the masking code can inspect them.
// 3. It reads each topic into a writer. That creates either a single file, the *bundle*, or a staging folder for the local cluster.
// 4. It fetches the schemas that the records use, and builds the table of contents.
// *Notes* are warnings for the user, such as "No record of orders was taken." They don't make the slice fail.
import { listHintMessages, noExplanation, withoutValues } from '../../shared/query/explanation.ts'
import { existsSync, statSync } from 'node:fs'
import { pause } from '../../../broker-core/client/cancel.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { badInput, cancelled, reasonOf, toFailure, refused } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import type { SliceContents, SlicedGroup, SlicedTopic } from '../../contract/slice-contents.ts'
import type { SliceWriter } from './bundle/slice.ts'
import { countDataRecords, readTopic, type TakenBatches, type TopicReadOptions } from './read-topic.ts'
import { resolveSliceTopics, offsetsIn, planTopics, type PlannedTopic, selectionIn, type SliceSelection } from './plan-slice.ts'
import { readTopicSettings, type TopicConfigValues } from './slice-configs.ts'
import { readGroups } from './slice-groups.ts'
import { SecretFinder, withoutConnectConfigs } from './slice-secrets.ts'
import type { MaskSummary } from '../masking/shared-summary.ts'
import { SliceMeter, type MeterOptions, noProgress, summarizeSlice } from './slice-meter.ts'
import { createSchemaCollector, type SchemaCollector } from './slice-schemas.ts'
import { createNotes, type SliceSource, type SliceContext } from './slice-source.ts'
import { createSearch } from '../../records/search/record-selection.ts'
import type { SliceProgress } from '../../contract/views/slices.ts'
import { createBundleWriter } from './bundle/bundle-writer.ts'
import { createStagingWriter } from './bundle/staged-slice.ts'
import { fileExists } from '../../base/files/file-errors.ts'

export interface SliceRequest extends SliceSelection, Pick<ParsedOf<'slices.take'>, 'groups' | 'bytesPerSecond'> {
  readonly recordsPerSecond?: number | null
}

/** Masks records before anything is written. */
export interface SliceMask {
  /** Called for each batch. Must preserve its offsets, as `rewriteBatch` does. */
  batch(topic: string, partition: number, batch: Uint8Array): Promise<Uint8Array>
  /** Reports to the user what has been masked so far. */
  summarize(): MaskSummary
  /** A report that reveals less, to be stored in the slice. */
  summarizeForSharing(): MaskSummary
  /** True if everything is masked, not just the fields that rules name. */
  readonly masksEverything: boolean
  /** Masking may shift all timestamps by a secret amount. This applies the same shift to another time. */
  moveTimestamp(timestampMs: number): number
}

/** What the masking code gets for the survey: the names of the topics, and a way to read their selected records. */
export interface SliceScan {
  readonly topics: readonly string[]
  read(topic: string, onBatches: (taken: TakenBatches) => Promise<void>): Promise<void>
}

export interface TakeOptions extends MeterOptions {
  readonly signal: AbortSignal
  /** Sets up masking, before the first record is written. Returns undefined for no masking, and may throw to reject the slice. */
  readonly maskFor?: (scan: SliceScan) => Promise<SliceMask | undefined>
  /** The slice fails if the source doesn't respond for this long. Default: 30 s. */
  readonly timeoutMs?: number
}

export interface TakenSlice {
  /** The table of contents for the user. The one stored in the slice may be shared, so it reveals less about what was masked. */
  readonly contents: SliceContents
  readonly notes: readonly string[]
}

/** Either the path of a bundle, or a folder. */
type SliceFiles = { readonly path: string; readonly overwrite: boolean } | { readonly stagingFolder: string }

/** Writes a slice to a bundle or a staging folder. Resolves with the final progress, which includes the report. */
export async function writeSlice(
  request: SliceRequest,
  source: SliceSource,
  files: SliceFiles,
  options: TakeOptions,
): Promise<SliceProgress> {
  if ('path' in files) assertWritable(files.path, files.overwrite)
  const writer = 'path' in files ? await createBundleWriter(files.path) : createStagingWriter(files.stagingFolder)
  let lastProgress = noProgress
  const onProgress = (progress: SliceProgress) => {
    lastProgress = progress
    options.onProgress?.(progress)
  }
  const { contents, notes } = await takeSlice(request, source, writer, { ...options, onProgress })
  const bundle = 'path' in files ? { path: files.path, sizeBytes: statSync(files.path).size } : null
  return { ...lastProgress, phase: 'done', fraction: 1, report: { ...summarizeSlice(contents), bundle, notes } }
}

/** The bundle is only moved to its path at the very end. This finds a problem with that path before any time is spent on reading. */
function assertWritable(path: string, overwrite: boolean): void {
  if (!existsSync(path)) return
  if (statSync(path).isDirectory()) throw refused(`cannot write ${path}: it is a folder`, 'Name a file.')
  if (!overwrite) throw fileExists(path)
}

/** Reads a slice into `writer` and finishes it, or abandons the writer on failure. Never modifies the source. */
export async function takeSlice(
  request: SliceRequest,
  source: SliceSource,
  writer: SliceWriter,
  options: TakeOptions,
): Promise<TakenSlice> {
  const { signal, decodingOf } = options
  const notes = createNotes()
  // This looks for passwords and keys in the records, to warn the user about them.
  const secrets = new SecretFinder(source.client.env.compression)
  try {
    const { contents, storedContents } = await readSlice(
      request,
      { ...source, signal, decodingOf, note: notes.add },
      { writer, secrets },
      options,
    )
    signal.throwIfAborted()
    await writer.finish(storedContents)
    return { contents, notes: notes.all() }
  } catch (error) {
    await writer.abandon()
    throw signal.aborted ? cancelled(signal) : toSourceFailure(error, source.name)
  } finally {
    secrets.close()
  }
}

const defaultTimeoutMs = 30_000

async function readSlice(
  request: SliceRequest,
  context: SliceContext,
  { writer, secrets }: Pick<SinkOptions, 'writer' | 'secrets'>,
  options: TakeOptions,
): Promise<TablesOfContents> {
  const { clock } = context.client.env
  const meter = new SliceMeter(context.client.env, options)
  const takenAtMs = clock.nowMs()
  const takesAllTopics = request.topics === null
  const resolvedNames = await resolveSliceTopics(context, request.topics)
  // The config topic of Kafka Connect has the passwords of connectors, so it is only taken if the user names it.
  const topicNames = takesAllTopics ? await withoutConnectConfigs(context, resolvedNames) : resolvedNames
  // Read committed offsets before end offsets, so that none is beyond the end of its partition.
  const groups = await readGroups(context, topicNames, request.groups)
  const settings = await readTopicSettings(context, topicNames)
  const plannedTopics = await planTopics(context, topicNames, request)

  const reader = { context, request, meter, timeoutMs: options.timeoutMs ?? defaultTimeoutMs }
  const mask = await options.maskFor?.(createMaskingScan(reader, plannedTopics))
  const schemas = await createSchemaCollector(context, takesAllTopics)

  // Without a filter, the meter uses the number of offsets as its estimate of the number of records.
  const isUnfiltered = (request.filter ?? null) === null
  meter.beginReading(offsetsIn(plannedTopics.flatMap(it => it.ranges)), isUnfiltered)
  const { topics, damagedRecords } = await writeTopics({ ...reader, writer, mask, schemas, secrets }, plannedTopics, settings)

  // "Describing" is the meter's name for the last step.
  meter.beginDescribing()
  const usedSchemas = await schemas.fetch()
  if (mask === undefined) for (const warning of await secrets.describe(usedSchemas)) context.note(warning)
  return buildContents({ takenAtMs, source: context.name, topics, schemas: usedSchemas, groups }, damagedRecords, mask)
}

async function writeTopics(
  options: SinkOptions,
  plannedTopics: readonly PlannedTopic[],
  settings: ReadonlyMap<string, TopicConfigValues>,
): Promise<{ topics: SlicedTopic[]; damagedRecords: number }> {
  const { context, request, mask } = options
  const writeBatches = createBatchSink(options)
  const topics: SlicedTopic[] = []
  let damagedRecords = 0
  for (const topic of plannedTopics) {
    const { name } = topic
    const { partitions, damaged, explanation } = await readSelected(options, topic, writeBatches)
    topics.push({ name, settings: settings.get(name) ?? {}, partitions })
    damagedRecords += damaged
    // The explanation has hints about the filter, such as a misspelt field. They may quote values, which a masked slice must not reveal.
    const hints = listHintMessages(mask === undefined ? explanation : withoutValues(explanation))
    for (const hint of hints) context.note(`${name}: ${hint}`)
    if (!selectsAllRecords(request) && partitions.every(it => it.records === 0)) context.note(`No record of ${name} was taken.`)
  }
  return { topics, damagedRecords }
}

function selectsAllRecords({ start, untilMs, untilOffset, newest, filter }: SliceRequest): boolean {
  const hasLimitOrFilter = [untilMs, untilOffset, newest, filter].some(it => it !== undefined && it !== null)
  return start.kind === 'oldest' && !hasLimitOrFilter
}

interface TablesOfContents {
  /** For the user. */
  readonly contents: SliceContents
  /** For the slice itself, which may be shared. It reveals less about what was masked. */
  readonly storedContents: SliceContents
}

function buildContents(
  taken: Pick<SliceContents, 'takenAtMs' | 'source' | 'topics' | 'schemas' | 'groups'>,
  damagedRecords: number,
  mask: SliceMask | undefined,
): TablesOfContents {
  const damagedEntries = damagedRecords === 0 ? [] : [{ reason: 'they are damaged at the source', records: damagedRecords }]
  const unmaskedContents: SliceContents = { ...taken, masked: [], leftOut: damagedEntries }
  if (mask === undefined) return { contents: unmaskedContents, storedContents: unmaskedContents }

  const groups = mask.masksEverything ? taken.groups.map(withoutMetadata) : taken.groups
  const withSummary = ({ masked, reports }: MaskSummary): SliceContents => ({
    ...unmaskedContents,
    groups,
    masked,
    leftOut: [...damagedEntries, ...reports.flatMap(it => it.dropped)],
    masking: reports,
  })
  // `takenAtMs` is shifted like the records' timestamps. Otherwise, comparing it with the newest of them would reveal the shift.
  const storedContents = { ...withSummary(mask.summarizeForSharing()), takenAtMs: mask.moveTimestamp(taken.takenAtMs) }
  return { contents: withSummary(mask.summarize()), storedContents }
}

/** Applications may store anything in the metadata of a committed offset, including private data. */
const withoutMetadata = (group: SlicedGroup): SlicedGroup => ({
  ...group,
  positions: group.positions.map(position => ({ ...position, metadata: '' })),
})

interface SliceReader {
  readonly context: SliceContext
  readonly request: SliceRequest
  readonly meter: SliceMeter
  readonly timeoutMs: number
}

/** Reads the selected records of a topic at the requested rate. `onBatches` returns the number of records that it has written. */
async function readSelected(
  { context, request, meter, timeoutMs }: SliceReader,
  topic: PlannedTopic,
  onBatches: TopicReadOptions['keep'],
) {
  // A slice keeps aborted records too, because consumers with read_uncommitted see them at the source.
  const selection = { ...selectionIn(topic.name, request), isolation: 'read-uncommitted' } as const
  // A slice copies the bytes of a matching record, so neither its key nor its value is decoded afterwards.
  const partsToDecode = [] as const
  const search = request.filter
    ? createSearch(selection, { ...context, decoding: context.decodingOf?.(topic.name) }, partsToDecode)
    : undefined
  const onBatchesThrottled = async (taken: TakenBatches) => {
    // The next fetch is sent only after this returns, so waiting here throttles the source.
    const aheadOfRateMs = meter.aheadOfRateMs(request.bytesPerSecond, request.recordsPerSecond ?? null)
    if (aheadOfRateMs > 0) await pause(context.client.env.timers, aheadOfRateMs, context.signal)
    context.signal.throwIfAborted()
    return await onBatches(taken)
  }
  const topicResult = await readTopic(context, topic, { search, keep: onBatchesThrottled, timeoutMs })
  const filterFailure = search?.failure() ?? null
  if (filterFailure !== null) throw badInput(filterFailure)
  const uncheckedRecords = search?.gaps() ?? []
  for (const { message } of uncheckedRecords) context.note(`In ${topic.name}, ${message}.`)
  return { ...topicResult, explanation: search?.explain().explanation ?? noExplanation }
}

/** Starts the survey phase of the progress meter, and returns the scan through which masking reads the planned ranges. */
function createMaskingScan(reader: SliceReader, plannedTopics: readonly PlannedTopic[]): SliceScan {
  reader.meter.beginSurvey(offsetsIn(plannedTopics.flatMap(it => it.ranges)))
  return {
    topics: plannedTopics.map(it => it.name),
    async read(name, onBatches) {
      await readSelected(reader, plannedTopics.find(it => it.name === name) as PlannedTopic, async taken => {
        await onBatches(taken)
        // The survey advances the progress by what it has read, but writes nothing. The meter would show one of the batches' records
        // to the user as the latest one, so it gets no batches here.
        const writtenRecords = 0
        const maskedBatches = undefined
        await reader.meter.add({ ...taken, batches: [] }, writtenRecords, maskedBatches)
        return writtenRecords
      })
    },
  }
}

interface SinkOptions extends SliceReader {
  readonly writer: SliceWriter
  readonly mask: SliceMask | undefined
  readonly schemas: SchemaCollector
  readonly secrets: SecretFinder
}

/** Creates the function that masks and writes fetched batches. It returns the number of records that it has written. */
const createBatchSink =
  ({ writer, mask, schemas, secrets, meter }: SinkOptions) =>
  async (taken: TakenBatches): Promise<number> => {
    const { topic, partition } = taken
    const batches = mask === undefined ? taken.batches : await maskBatches(taken, mask)
    // The two `see` calls scan the batches: for the ids of the schemas to include, and for passwords or keys to warn about.
    schemas.see(topic, batches)
    if (mask === undefined) await secrets.see(taken)
    if (batches.length > 0) await writer.write(topic, partition, batches)
    const records = batches.reduce((sum, batch) => sum + countDataRecords(batch), 0)
    const maskedBatches = mask === undefined ? undefined : batches
    await meter.add(taken, records, maskedBatches)
    return records
  }

async function maskBatches({ topic, partition, batches }: TakenBatches, mask: SliceMask): Promise<Uint8Array[]> {
  const masked: Uint8Array[] = []
  for (const batch of batches) masked.push(await mask.batch(topic, partition, batch))
  return masked
}

const topicDeletedCodes: ReadonlySet<string> = new Set([
  'INCONSISTENT_TOPIC_ID',
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
])

/** Describes an error of the source for the user. The default hint for a temporary error promises retries, which a slice doesn't make. */
function toSourceFailure(error: unknown, source: string): unknown {
  if (!(error instanceof KafkaClientError)) return error
  const failure = toFailure(error)
  const { topic, partition } = error.context
  if (topicDeletedCodes.has(error.code) && topic !== undefined)
    return new FailureError({ code: 'NOT_FOUND', message: `${topic} was deleted at the source while it was read` })
  const wasClusterReplaced = failure.clusterChange !== undefined
  const isTemporary = failure.code === 'UNREACHABLE' || error.retriable
  if (wasClusterReplaced || !isTemporary) return new FailureError(failure)
  const partitionSuffix = partition === undefined ? '' : `-${partition}`
  const location = topic === undefined ? source : `${topic}${partitionSuffix} of ${source}`
  const hint = 'Nothing was kept. Try again when the source answers.'
  return new FailureError({ code: 'UNREACHABLE', message: `cannot read ${location}: ${reasonOf(error)}`, hint })
}
