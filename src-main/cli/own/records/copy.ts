// The `copy` command. It connects to the source and the target, sets up decoding and masking, and then copies the selected records, or only
// reports what it would do with `--dry-run`. An interrupted copy saves its position in a resume file, from which a later run continues.
import { randomUUID } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { topicName } from '../../../contract/calls/common.ts'
import { FailureError, type FailureReason } from '../../../contract/failure.ts'
import { describeMissingRecords } from '../../../shared/wording/copy-text.ts'
import { formatMasking } from '../../../shared/wording/mask-report.ts'
import { formatCount, formatDuration, plural } from '../../../shared/text/numbers.ts'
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
import { maskedFileVersion, plainFileVersion, readResumeFile, type ResumeFile, writeResumeFile } from './resume-file.ts'
import { parseRate, parseSelection, parseTopic, selectDecoding, selectionOptions } from './selection-options.ts'
import { findTargetCluster, findTargetRegistry, requireExplicitSource, targetOptions } from './target-options.ts'

const { topic: topicOption, ...rangeOptions } = selectionOptions

/** A copy can only be resumed if these options are unchanged. Resume files store them in this order. */
const identifyingOptions = {
  topic: topicOption,
  'to-topic': text('TOPIC', 'the target topic; default: the same name in the target cluster'),
  ...rangeOptions,
  ...maskOptions,
  'by-key': flag('partition by key instead of keeping the source partition'),
  'new-times': flag('use the current time instead of the source timestamps'),
  'no-schemas': flag('copy schema ids unchanged, without registering schemas'),
}

const options = {
  ...identifyingOptions,
  ...targetOptions,
  ...schemaOptions,
  create: flag("create the target topic with the source's settings if it is missing"),
  'skip-refused': flag('skip and count records that the target would reject'),
  rate: text('RATE', 'the limit per second: a number of records, or a size such as 10MB'),
  'dry-run': flag('read everything and report what would happen, without writing'),
  resume: text('FILE', 'save the progress in this file, and resume from it if it exists'),
}

type Context = CommandContext<typeof options>

/** Creates an error with the command's default exit status. Each hint is printed on a line of its own after the message. */
const createFailure = (message: string, hints: readonly string[]) => new CommandFailure(message, undefined, hints)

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
    const optionsText = formatIdentifyingOptions(context, request)
    const resumeFile = given.resume === undefined ? undefined : readResumeFile(given.resume, optionsText, io)
    if (resumeFile?.position === null) return io.printError(`Nothing to do: ${given.resume} says that this copy is complete.`)
    // A resumed copy resolves relative times, such as `-15m`, as its first run did.
    const nowMs = resumeFile?.nowMs ?? startedMs
    const remainingRequest =
      resumeFile === undefined
        ? request
        : { ...request, filter: parseSelection(given, { nowMs }).filter, ...resumeFile.times, continueFrom: resumeFile.position }
    const copyContext = await createCopyContext(context, remainingRequest)
    if (given['dry-run']) {
      const readsAllRecords = true
      return await printPreview(context, await previewCopy(copyContext, readsAllRecords), request)
    }
    // Prints the values that `--keep-safe` leaves unmasked, while the user can still stop the command.
    announceSafeValues(io, copyContext.masker?.summarize().reports ?? [])
    const resumeFields: Omit<ResumeFile, 'position'> = {
      version: request.masking === undefined ? plainFileVersion : maskedFileVersion,
      choice: optionsText,
      times: { start: remainingRequest.start, untilMs: remainingRequest.untilMs },
      // A query can contain relative times too.
      ...(given.query === undefined ? {} : { nowMs }),
    }
    return await runCopy(context, copyContext, resumeFields)
  },
})

function parseCopyRequest(context: Context, nowMs: number): CopyRequest {
  const { given } = context
  const adviceIfSeveralTopics = ', and the target with --to-topic'
  const topic = parseTopic(context, adviceIfSeveralTopics)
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
function formatIdentifyingOptions({ given }: Context, { topic, to }: CopyRequest): string {
  const values = { ...given, topic, 'to-topic': to.topic }
  const names = Object.keys(identifyingOptions) as (keyof typeof identifyingOptions)[]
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
    throw createFailure(withoutControls(message), hint === undefined ? [] : [hint])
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
  if (problem !== null) throw createFailure(`The copy would be refused: ${problem}`, optionHintsFor(preview.problemReason))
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

/** Copies the records, and returns the exit status. `resumeFields` are saved in the resume file, together with the position. */
async function runCopy(context: Context, copyContext: CopyContext, resumeFields: Omit<ResumeFile, 'position'>): Promise<number> {
  const { given, io } = context
  const savePosition = (position: CopyPosition | null) => {
    if (given.resume !== undefined) writeResumeFile(given.resume, { ...resumeFields, position })
  }
  const progressPrinter = createProgressPrinter(context)
  let copyError: unknown
  try {
    await copyRecords(copyContext, { emit: progressPrinter.emit, keep: savePosition })
  } catch (error) {
    copyError = error
  }
  const lastProgress = progressPrinter.last()
  if (lastProgress?.done === true) {
    // Null marks the copy as complete.
    savePosition(null)
    return await printResult(context, lastProgress, copyContext.request)
  }
  const resumePosition = lastProgress?.rest
  const resumeHints =
    resumePosition === undefined ? [] : [saveForResuming(context, { ...resumeFields, position: resumePosition })]
  if (io.signal.aborted) throw createFailure(`Stopped after ${plural(lastProgress?.records ?? 0, 'record')}.`, resumeHints)
  if (!(copyError instanceof FailureError)) throw copyError
  const { message, hint, reason } = copyError.failure
  throw createFailure(message, [...(hint ? [hint] : []), ...optionHintsFor(reason), ...resumeHints])
}

/** Writes the resume file of an unfinished copy, to a temporary path if `--resume` names none. Returns the instruction for the user. */
function saveForResuming({ given }: Context, resumeFile: ResumeFile): string {
  const path = given.resume ?? join(tmpdir(), `brokerbench-copy-${randomUUID().slice(0, 8)}.json`)
  writeResumeFile(path, resumeFile)
  return `To copy the rest, run the same command ${given.resume === undefined ? `with --resume ${path}` : 'again'}`
}

/** Prints each note once, and the progress of a long copy. */
function createProgressPrinter({ io }: Context) {
  const printedNotes = new Set<string>()
  let lastProgress: CopyProgress | undefined
  let printedAtMs = 0
  return {
    last: () => lastProgress,
    emit(progress: CopyProgress) {
      const { notes = [], records, scanned, recordsTotal, tookMs, done, rest: resumePosition } = progress
      lastProgress = progress
      for (const note of notes) {
        if (!printedNotes.has(note)) io.printError(`Note: ${withoutControls(note)}`)
        printedNotes.add(note)
      }
      const isFinalReport = done || resumePosition !== undefined
      const intervalMs = io.isTerminal ? terminalProgressIntervalMs : logProgressIntervalMs
      if (isFinalReport || tookMs - printedAtMs < intervalMs) return
      printedAtMs = tookMs
      io.printError(`${plural(records, 'record')} copied, at ${formatCount(scanned)} of ${formatCount(recordsTotal)} offsets`)
    },
  }
}

/** Returns the exit code, which is 1 if records were damaged, or were deleted before they were copied. */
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
