// The `copy` command. An interrupted copy can be continued from a *resume file*, which stores the position that it has reached, and its
// *choice*: the options that select the records and their destination, such as `--topic orders --to-topic orders-again --from -15m`.
import { randomUUID } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { existsSync } from 'node:fs'
import { z } from 'zod'
import { topicName, timestampMs } from '../../../contract/calls/common.ts'
import { FailureError, type FailureReason } from '../../../contract/failure.ts'
import { describeMissingRecords } from '../../../shared/wording/copy-text.ts'
import { formatMasking } from '../../../shared/wording/mask-report.ts'
import { formatCount, formatDuration, plural } from '../../../shared/text/numbers.ts'
import { tryParseJson } from '../../../shared/json/try-parse-json.ts'
import type { CopyPosition, CopyPreview, CopyProgress } from '../../../contract/views/copy.ts'
import { openMaskSource } from '../../../transfer/slices/slice-mask.ts'
import { copyRecords } from '../../../transfer/copy/copy-records.ts'
import type { CopyContext, CopyRequest } from '../../../transfer/copy/copy-context.ts'
import { withMasking } from '../../../transfer/copy/masked-copy.ts'
import { previewCopy } from '../../../transfer/copy/preview-copy.ts'
import { damagedReason } from '../../../transfer/copy/check-records.ts'
import { findSourceRegistry } from '../../connection/command-registry.ts'
import { describeLocalTarget } from '../../connection/default-folder.ts'
import {
  announceSafeValues,
  readMaskingOptions,
  maskOptions,
  readMaskingSecret,
  suggestKeepSafe,
} from '../masking/mask-options.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { command, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, text } from '../../shell/options.ts'
import { commandDecoders, schemaOptions } from './command-decoding.ts'
import { parseRate, parseSelection, parseTopic, selectDecoding, selectionOptions } from './selection-options.ts'
import { findTargetCluster, findTargetRegistry, requireExplicitSource, targetOptions } from './target-options.ts'
import { messageOf } from '../../../base/process/process-end.ts'
import { copyPosition } from '../../../contract/calls/copy.ts'
import { start } from '../../../contract/calls/records.ts'
import { writeJsonFile } from '../../../settings/json-file.ts'
import type { CommandIo } from '../../shell/io.ts'

const { topic: topicOption, ...rangeOptions } = selectionOptions

/** A copy can only be resumed if these options are unchanged. Resume files store them in this order. */
const choiceOptions = {
  topic: topicOption,
  'to-topic': text('TOPIC', 'the target topic; default: the same name in the target cluster'),
  ...rangeOptions,
  ...maskOptions,
  'by-key': flag('partition by key instead of keeping the source partition'),
  'new-times': flag('use the current time instead of the source timestamps'),
  'no-schemas': flag('copy schema ids unchanged, without registering schemas'),
}

const options = {
  ...choiceOptions,
  ...targetOptions,
  ...schemaOptions,
  create: flag("create the target topic with the source's settings if it is missing"),
  'skip-refused': flag('skip and count records that the target would reject'),
  rate: text('RATE', 'the limit per second: a number of records, or a size such as 10MB'),
  'dry-run': flag('read everything and report what would happen, without writing'),
  resume: text('FILE', 'save the progress in this file, and resume from it if it exists'),
}

type Context = CommandContext<typeof options>

export const copy = command({
  summary: 'Copies records with their headers, timestamps and schemas to a topic in any cluster.',
  options,
  examples: [
    'orders --from -15m --to-topic orders-again --create',
    'orders -c staging --to-connection local --create --mask value.name',
  ],
  async run(context) {
    const { given, io } = context
    const startedMs = Date.now()
    const request = parseCopyRequest(context, startedMs)
    const choice = formatChoice(context, request)
    const resumeFile = given.resume === undefined ? undefined : readResumeFile(given.resume, choice, io)
    if (resumeFile?.position === null) return io.printError(`Nothing to do: ${given.resume} says that this copy is complete.`)
    // A resumed copy resolves relative times, such as `-15m`, as its first run did.
    const nowMs = resumeFile?.nowMs ?? startedMs
    const effectiveRequest =
      resumeFile === undefined
        ? request
        : {
            ...request,
            filter: parseSelection(given, { nowMs }).filter,
            ...resumeFile.times,
            continueFrom: resumeFile.position,
          }
    const copyContext = await createCopyContext(context, effectiveRequest)
    if (given['dry-run']) {
      const readsAllRecords = true
      return await printPreview(context, await previewCopy(copyContext, readsAllRecords), request)
    }
    announceSafeValues(io, copyContext.masker?.summarize().reports ?? [])
    const version = request.masking === undefined ? plainFileVersion : maskedFileVersion
    const times = { start: effectiveRequest.start, untilMs: effectiveRequest.untilMs }
    return await runCopy(context, copyContext, { version, choice, times, ...(given.query === undefined ? {} : { nowMs }) })
  },
})

function parseCopyRequest(context: Context, nowMs: number): CopyRequest {
  const { given } = context
  const topic = parseTopic(context, ', and the target with --to-topic')
  if (given['to-topic'] === undefined && findTargetCluster(given) === undefined)
    throw new UsageFailure('name the target with --to-topic, --to-bootstrap-server or --to-connection')
  requireExplicitSource(context)
  const to = { topic: given['to-topic'] ?? topic }
  if (!topicName.safeParse(to.topic).success) throw new UsageFailure(`${JSON.stringify(to.topic)} is not a valid topic name`)
  const { recordsPerSecond, bytesPerSecond } = parseRate(given.rate, 'records')
  return {
    topic,
    to,
    ...parseSelection(given, { nowMs }),
    keepPartition: !given['by-key'],
    keepTimestamp: !given['new-times'],
    masking: readMaskingOptions(context),
    withSchemas: !given['no-schemas'],
    createsTopic: given.create,
    skipsRefused: given['skip-refused'],
    ratePerSecond: recordsPerSecond,
    bytesPerSecond,
  }
}

const isEmptyList = (value: unknown): boolean => Array.isArray(value) && value.length === 0

/** Formats the options that a resumed copy must repeat, for the resume file. */
function formatChoice({ given }: Context, { topic, to }: CopyRequest): string {
  const values = { ...given, topic, 'to-topic': to.topic }
  const names = Object.keys(choiceOptions) as (keyof typeof choiceOptions)[]
  const givenNames = names.filter(name => values[name] !== undefined && values[name] !== false && !isEmptyList(values[name]))
  return givenNames.map(name => (values[name] === true ? `--${name}` : `--${name} ${values[name]}`)).join(' ')
}

async function createCopyContext(context: Context, request: CopyRequest): Promise<CopyContext> {
  const { given, io } = context
  const target = await context.connect(findTargetCluster(given))
  if (context.usesLocalCluster && findTargetCluster(given) === undefined) io.printError(describeLocalTarget(io))
  const source = await context.connect({ topics: [request.topic] })
  if (source.cluster().topics.get(request.topic)?.error === 'UNKNOWN_TOPIC_OR_PARTITION')
    throw new CommandFailure(`topic ${request.topic} does not exist`)
  const registry = await findSourceRegistry(context)
  const targetRegistry = await findTargetRegistry(context, registry)
  const decoders = commandDecoders(given, io, registry)
  const decoding = selectDecoding(given, decoders, { topic: request.topic, client: () => source })
  // Each request to a broker adds a listener, which Node would report as a leak.
  setMaxListeners(0, io.signal)
  const copyContext = {
    source: { client: source, registry },
    target: { client: target, registry: targetRegistry },
    request,
    decoding,
    signal: io.signal,
  }
  if (request.masking === undefined) return copyContext
  const { schemas } = await openMaskSource(copyContext.source, io.signal)
  return await withMasking(copyContext, schemas, { secret: () => readMaskingSecret(io) }).catch((error: unknown) => {
    if (!(error instanceof FailureError)) throw error
    const { message, hint } = error.failure
    throw new CommandFailure(withoutControls(message), undefined, hint === undefined ? [] : [hint])
  })
}

const previewRowsMax = 5

async function printPreview({ given, io }: Context, preview: CopyPreview, { topic, to }: CopyRequest): Promise<number> {
  const { records, target, warnings, schemas, rows, problem, masking } = preview
  const targetText = `${target.exists ? '' : 'the new topic '}${to.topic} (${plural(target.partitionCount, 'partition')})`
  const lines = [
    `Would copy ${plural(records, 'record')} from ${topic} to ${targetText}, ${target.keepsPartitions ? 'to the same partitions' : 'by key'}.`,
    ...(masking === undefined ? [] : formatMasking(masking)),
    ...schemas,
    ...warnings.map(warning => `Note: ${warning}`),
    ...rows.slice(0, previewRowsMax).map(formatPreviewRow),
  ]
  await io.write(`${given.json ? JSON.stringify(preview) : lines.map(withoutControls).join('\n')}\n`)
  if (problem !== null)
    throw new CommandFailure(`The copy would be refused: ${problem}`, undefined, optionHintsFor(preview.problemReason))
  return 0
}

function formatPreviewRow({ sourcePartition, line: offset, partition, key, value }: CopyPreview['rows'][number]): string {
  return `${sourcePartition}:${offset} -> ${partition ?? 'any'}  ${key?.text ?? 'null'}  ${value?.text ?? 'null'}`
}

const optionHints: Readonly<Partial<Record<FailureReason, readonly string[]>>> = {
  TARGET_TOPIC_MISSING: ['--create creates it like the source.'],
  RECORDS_REJECTED: ['--skip-refused leaves them out.'],
  SCHEMAS_UNAVAILABLE: ['--registry and --to-registry name the registries; --no-schemas does without.'],
}
const optionHintsFor = (reason: FailureReason | undefined): readonly string[] => (reason && optionHints[reason]) ?? []

const terminalProgressIntervalMs = 2_000
const logProgressIntervalMs = 10_000

async function runCopy(context: Context, copyContext: CopyContext, resumeFields: Omit<ResumeFile, 'position'>): Promise<number> {
  const { given, io } = context
  const savePosition = (position: CopyPosition | null) => {
    if (given.resume !== undefined) writeResumeFile(given.resume, { ...resumeFields, position })
  }
  const progressPrinter = createProgressPrinter(context)
  const copyError = await copyRecords(copyContext, { emit: progressPrinter.emit, keep: savePosition }).then(
    () => undefined,
    (error: unknown) => error,
  )
  const lastProgress = progressPrinter.last()
  if (lastProgress?.done === true) {
    savePosition(null)
    return await printResult(context, lastProgress, copyContext.request)
  }
  const path = given.resume ?? join(tmpdir(), `brokerbench-copy-${randomUUID().slice(0, 8)}.json`)
  // `rest` is the position from which an unfinished copy can continue.
  if (lastProgress?.rest !== undefined) writeResumeFile(path, { ...resumeFields, position: lastProgress.rest })
  const resumeInstruction = given.resume === undefined ? `with --resume ${path}` : 'again'
  const resumeHint = lastProgress?.rest === undefined ? [] : [`To copy the rest, run the same command ${resumeInstruction}`]
  if (io.signal.aborted)
    throw new CommandFailure(`Stopped after ${plural(lastProgress?.records ?? 0, 'record')}.`, undefined, resumeHint)
  if (!(copyError instanceof FailureError)) throw copyError
  const { message, hint = '', reason } = copyError.failure
  throw new CommandFailure(message, undefined, [...(hint === '' ? [] : [hint]), ...optionHintsFor(reason), ...resumeHint])
}

/** Prints each note once, and the progress of a long copy. */
function createProgressPrinter({ io }: Context) {
  const printedNotes = new Set<string>()
  let lastProgress: CopyProgress | undefined
  let printedAtMs = 0
  return {
    last: () => lastProgress,
    emit(progress: CopyProgress) {
      const { notes = [], records, scanned, recordsTotal, tookMs, done, rest } = progress
      lastProgress = progress
      for (const note of notes) {
        if (!printedNotes.has(note)) io.printError(`Note: ${withoutControls(note)}`)
        printedNotes.add(note)
      }
      const isFinalReport = done || rest !== undefined
      const intervalMs = io.isTerminal ? terminalProgressIntervalMs : logProgressIntervalMs
      if (isFinalReport || tookMs - printedAtMs < intervalMs) return
      printedAtMs = tookMs
      io.printError(`${plural(records, 'record')} copied, at ${formatCount(scanned)} of ${formatCount(recordsTotal)} offsets`)
    },
  }
}

/** Returns the exit code, which is 1 if records expired or were damaged. */
async function printResult({ given, io }: Context, lastProgress: CopyProgress, request: CopyRequest): Promise<number> {
  const { topic, to } = request
  const { records, leftOut, expired, tookMs, masking, coverage } = lastProgress
  const lines = [
    `Copied ${plural(records, 'record')} from ${topic} to ${to.topic} in ${formatDuration(tookMs)}.`,
    ...(masking === undefined ? [] : formatMasking(masking)),
    ...describeMissingRecords(lastProgress),
    ...suggestKeepSafe(request.masking),
  ]
  await io.write(
    `${given.json ? JSON.stringify({ records, leftOut, expired, masking, coverage }) : lines.map(withoutControls).join('\n')}\n`,
  )
  return expired > 0 || leftOut.some(it => it.reason === damagedReason) ? 1 : 0
}

const plainFileVersion = 1
/** Earlier releases wrote 2 or 3. They must reject a newer file, because they would continue with other pseudonyms. */
const maskedFileVersion = 4

const resumeFileSchema = z.object({
  version: z.literal([1, 2, 3, 4]),
  /** The options that select the records and their destination, as the user typed them. */
  choice: z.string(),
  /** The times as resolved in the first run, because a relative time such as `-15m` has moved since. */
  times: z.object({ start, untilMs: timestampMs.nullable() }),
  /** The time to which `yesterday` or `-15m` in the query refers. */
  nowMs: timestampMs.optional(),
  /** Null when the copy is complete. */
  position: copyPosition.nullable(),
})

/** The state that `copy --resume` stores. It contains offsets, but no records. */
type ResumeFile = z.output<typeof resumeFileSchema>

/** Returns undefined if the file doesn't exist yet. */
function readResumeFile(path: string, choice: string, io: CommandIo): ResumeFile | undefined {
  if (!existsSync(path)) return undefined
  const { data } = resumeFileSchema.safeParse(parseJsonBytes(io.readFile(path)))
  if (data === undefined) throw new CommandFailure(`${path} is not a resume file that this version can read: name another one`)
  if (data.choice !== choice)
    throw new CommandFailure(`${path} belongs to another copy (${data.choice}): repeat those options, or name another file`)
  return data
}

const parseJsonBytes = (bytes: Uint8Array): unknown => tryParseJson(Buffer.from(bytes).toString('utf8'))

function writeResumeFile(path: string, content: ResumeFile): void {
  try {
    writeJsonFile(path, content)
  } catch (error) {
    throw new CommandFailure(`cannot write ${path}: ${messageOf(error)}`)
  }
}
