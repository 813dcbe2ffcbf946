// The `copy` command. It connects to the source and the target, sets up decoding and masking, and then copies the selected records, or only
// reports what it would do with `--dry-run`. An interrupted copy saves its position in a resume file, from which a later run continues.
import { randomUUID } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { FailureError, type FailureReason } from '../../../contract/failure.ts'
import { plural } from '../../../shared/text/numbers.ts'
import type { CopyProgress } from '../../../contract/views/copy.ts'
import { openMaskSource } from '../../../transfer/slices/slice-mask.ts'
import { copyRecords } from '../../../transfer/copy/copy-records.ts'
import type { CopyContext, CopyRequest } from '../../../transfer/copy/copy-context.ts'
import { withMasking } from '../../../transfer/copy/masked-copy.ts'
import { previewCopy } from '../../../transfer/copy/preview-copy.ts'
import { damagedReason } from '../../../transfer/copy/check-records.ts'
import { announceDefaultTarget, CommandCluster } from '../../connection/command-cluster.ts'
import { openCluster } from '../../connection/open-cluster.ts'
import { announceSafeValues, readMaskingSecret } from '../masking/mask-options.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { maskedFileVersion, plainFileVersion, readResumeFile, type ResumeFile, writeResumeFile } from './resume-file.ts'
import { parseSelection, selectDecoding } from './selection-options.ts'
import { type CopyCommandContext, copyCommandOptions, formatIdentifyingOptions, parseCopyRequest } from './copy-options.ts'
import { createCopyProgressPrinter, printCopyPreview, printCopyResult } from './copy-output.ts'

/** The position that a resume file has once its copy is complete. */
const completePosition = null

/** Everything in a resume file that stays the same while the copy proceeds. */
type ResumeFields = Omit<ResumeFile, 'position'>

/** Creates an error with the command's default exit status. Each hint is printed on a line of its own after the message. */
const createFailure = (message: string, hints: readonly string[]) => new CommandFailure(message, undefined, hints)

export const copy = defineCommand({
  summary: 'Copies records with their headers, timestamps and schemas to a topic in any cluster.',
  options: copyCommandOptions,
  examples: [
    'orders --from -15m --to-topic orders-again --create',
    'orders -c staging --to-connection local --create --mask value.name',
  ],
  async run(context) {
    // `given` has the values of the command-line options.
    const { given, io } = context
    const startedMs = Date.now()
    const request = parseCopyRequest(context, startedMs)
    const optionsText = formatIdentifyingOptions(context, request)
    const resumeFile = given.resume === undefined ? undefined : readResumeFile(given.resume, optionsText, io)
    if (resumeFile?.position === completePosition)
      return io.printError(`Nothing to do: ${given.resume} says that this copy is complete.`)
    // A resumed copy resolves relative times, such as `-15m`, as its first run did.
    const nowMs = resumeFile?.nowMs ?? startedMs
    const remainingRequest =
      resumeFile === undefined
        ? request
        : {
            ...request,
            filter: parseSelection(given, { nowMs, onNote: () => undefined }).filter,
            ...resumeFile.times,
            continueFrom: resumeFile.position,
          }
    const copyContext = await createCopyContext(context, remainingRequest)
    if (given['dry-run']) return await runDryRun(context, copyContext)
    // Prints the values that `--keep-safe` leaves unmasked, while the user can still stop the command.
    announceSafeValues(io, copyContext.masker?.summarize().reports ?? [])
    return await runCopy(context, copyContext, createResumeFields(context, remainingRequest, optionsText, nowMs))
  },
})

function createResumeFields(
  { given }: CopyCommandContext,
  request: CopyRequest,
  optionsText: string,
  nowMs: number,
): ResumeFields {
  return {
    version: request.masking === undefined ? plainFileVersion : maskedFileVersion,
    choice: optionsText,
    times: { start: request.start, untilMs: request.untilMs },
    // A query can contain relative times, which a resumed copy must count from the same moment.
    ...(given.query === undefined ? {} : { nowMs }),
  }
}

/** Connects to both clusters, and sets up decoding and masking. */
async function createCopyContext(context: CopyCommandContext, request: CopyRequest): Promise<CopyContext> {
  const { given, io } = context
  const [sourceCluster, targetCluster] = await Promise.all([CommandCluster.find(context), CommandCluster.findTarget(context)])
  const target = await openCluster(targetCluster)
  if (targetCluster.isDefault) announceDefaultTarget(context)
  const source = await openCluster(sourceCluster, [request.topic])
  if (source.client.cluster().topics.get(request.topic)?.error === 'UNKNOWN_TOPIC_OR_PARTITION')
    throw new CommandFailure(`topic ${request.topic} does not exist`)
  const decoding = selectDecoding(given, source, request.topic)
  // Each request to a broker adds a listener, which Node would report as a leak.
  setMaxListeners(0, io.signal)
  const copyContext = {
    source: { client: source.client, registry: source.registry },
    target: { client: target.client, registry: target.registry },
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

const optionHints: Readonly<Partial<Record<FailureReason, readonly string[]>>> = {
  TARGET_TOPIC_MISSING: ['--create creates it like the source.'],
  RECORDS_REJECTED: ['--skip-refused leaves them out.'],
  SCHEMAS_UNAVAILABLE: ['--registry and --to-registry name the registries; --no-schemas does without.'],
}
const optionHintsFor = (reason: FailureReason | undefined): readonly string[] => (reason && optionHints[reason]) ?? []

/** Prints what the copy would do, and returns the exit status. */
async function runDryRun(context: CopyCommandContext, copyContext: CopyContext): Promise<number> {
  const readsAllRecords = true
  const preview = await previewCopy(copyContext, readsAllRecords)
  await printCopyPreview(context, preview, copyContext.request)
  const { problem, problemReason } = preview
  if (problem !== null) throw createFailure(`The copy would be refused: ${problem}`, optionHintsFor(problemReason))
  return 0
}

/** Copies the records, and returns the exit status. */
async function runCopy(context: CopyCommandContext, copyContext: CopyContext, resumeFields: ResumeFields): Promise<number> {
  const { given, io } = context
  const savePosition = (position: ResumeFile['position']): void => {
    if (given.resume !== undefined) writeResumeFile(given.resume, { ...resumeFields, position })
  }
  const { lastProgress, copyError } = await attemptCopy(copyContext, createCopyProgressPrinter(io), savePosition)
  if (lastProgress?.done === true) {
    savePosition(completePosition)
    await printCopyResult(context, lastProgress, copyContext.request)
    return hasLostRecords(lastProgress) ? 1 : 0
  }
  // The copy was interrupted or has failed.
  const resumePosition = lastProgress?.rest
  const resumeHints =
    resumePosition === undefined ? [] : [saveForResuming(context, { ...resumeFields, position: resumePosition })]
  if (io.signal.aborted) throw createFailure(`Stopped after ${plural(lastProgress?.records ?? 0, 'record')}.`, resumeHints)
  if (!(copyError instanceof FailureError)) throw copyError
  const { message, hint, reason } = copyError.failure
  throw createFailure(message, [
    ...(hint ? [hint] : []),
    ...optionHintsFor(reason),
    ...(reason === 'CLUSTER_REPLACED' ? [] : resumeHints),
  ])
}

/** Returns an error instead of throwing it, because the last progress report is needed to resume a copy that has failed. */
async function attemptCopy(
  copyContext: CopyContext,
  printProgress: (progress: CopyProgress) => void,
  savePosition: (position: ResumeFile['position']) => void,
): Promise<{ readonly lastProgress: CopyProgress | undefined; readonly copyError?: unknown }> {
  let lastProgress: CopyProgress | undefined
  const onProgress = (progress: CopyProgress): void => {
    lastProgress = progress
    printProgress(progress)
  }
  try {
    await copyRecords(copyContext, { emit: onProgress, keep: savePosition })
    return { lastProgress }
  } catch (copyError) {
    return { lastProgress, copyError }
  }
}

/** True if records were damaged, or were deleted from the source before they were copied. */
const hasLostRecords = ({ expired, leftOut }: CopyProgress): boolean =>
  expired > 0 || leftOut.some(it => it.reason === damagedReason)

/** Writes the resume file of an unfinished copy, to a temporary path if `--resume` names none. Returns the instruction for the user. */
function saveForResuming({ given }: CopyCommandContext, resumeFile: ResumeFile): string {
  const path = given.resume ?? join(tmpdir(), `brokerbench-copy-${randomUUID().slice(0, 8)}.json`)
  writeResumeFile(path, resumeFile)
  return `To copy the rest, run the same command ${given.resume === undefined ? `with --resume ${path}` : 'again'}`
}
