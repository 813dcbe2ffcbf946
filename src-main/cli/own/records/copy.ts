// The `copy` command. It connects to the source and the target, sets up decoding and masking, and then copies the selected records, or only
// reports what it would do with `--dry-run`. An interrupted copy saves its position in a resume file, from which a later run continues.
import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { z } from 'zod'
import { discardPathSync } from '../../../base/files/file-operations.ts'
import type { resumeFields } from '../../../contract/calls/copy.ts'
import { findFailingGaps } from '../../../contract/coverage.ts'
import { type Failure, FailureError, type FailureReason, type RejectionCode } from '../../../contract/failure.ts'
import { plural } from '../../../shared/text/numbers.ts'
import type { CopyProgress } from '../../../contract/views/copy.ts'
import type { CopyRequest } from '../../../transfer/copy/copy-context.ts'
import { resumeFileVersion, type ResumeTarget, writeResumeFile } from '../../../transfer/write-resume-file.ts'
import { preventsResuming } from '../../../shared/task-results.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { NotRunningFailure } from '../../connection/control-client.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { readResumeFile, toResumedTimes } from './resume-file.ts'
import { parseSelection } from './selection-options.ts'
import { type CopyCommandContext, copyCommandOptions, formatIdentifyingOptions, parseCopyRequest } from './copy-options.ts'
import { createCopyProgressPrinter, printCopyPreview, printCopyResult, printHiddenRecordCommands } from './copy-output.ts'
import { type CopyRunner, openCopyRunner } from './copy-runner.ts'

/** The position that a resume file has once its copy is complete. */
const completePosition = null

type ResumeFields = z.output<typeof resumeFields>

/** Creates an error with the command's default exit status. Each hint is printed on a line of its own after the message. */
const createFailure = (message: string, hints: readonly string[]) => new CommandFailure(message, undefined, hints)

export const copy = defineCommand({
  summary: 'Copies records with their headers, timestamps and schemas to a topic in any cluster.',
  options: copyCommandOptions,
  settlesWork: ({ given }) => !given['dry-run'],
  gapAdvice: {
    deleted:
      'The deleted records cannot be recovered. For a copy without a hole, copy to a new topic, and start later with --from.',
  },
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
            ...toResumedTimes(resumeFile),
            continueFrom: resumeFile.position,
          }
    const runner = await openCopyRunner(context, remainingRequest).catch(throwWithHint)
    if (given['dry-run']) return await runDryRun(context, runner, remainingRequest)
    return await runCopy(context, runner, remainingRequest, createResumeFields(context, remainingRequest, optionsText, nowMs))
  },
})

function createResumeFields(
  { given }: CopyCommandContext,
  request: CopyRequest,
  optionsText: string,
  nowMs: number,
): ResumeFields {
  return {
    version: resumeFileVersion,
    choice: optionsText,
    times: { start: request.start, untilMs: request.untilMs },
    // A query can contain relative times, which a resumed copy must count from the same moment.
    ...(given.query === undefined ? {} : { nowMs }),
  }
}

function throwWithHint(error: unknown): never {
  if (!(error instanceof FailureError) || error.failure.code === 'READ_ONLY') throw error
  const { message, hint } = error.failure
  throw createFailure(withoutControls(message), hint === undefined ? [] : [hint])
}

const optionHints: Readonly<Partial<Record<FailureReason, readonly string[]>>> = {
  TARGET_TOPIC_MISSING: ['--create creates it like the source.'],
  RECORDS_REJECTED: ['--skip-refused leaves such records out.'],
  REGISTRY_REQUIRED: ['--to-registry names the target’s registry; --no-schemas does without.'],
  SCHEMAS_UNAVAILABLE: ['--registry and --to-registry name the registries; --no-schemas does without.'],
  UNMASKABLE_RECORDS: ['Add --unmaskable skip or --unmaskable placeholder.'],
}

const noEncodeHint = '--no-encode copies the bytes as they are.'
const newTimesHint = '--new-times uses the current time.'

const rejectionHints: Readonly<Partial<Record<RejectionCode, string>>> = {
  poison: noEncodeHint,
  'format-guess': noEncodeHint,
  'foreign-schema-id': '--registry names the source’s registry; --no-schemas copies the ids as they are.',
  'registry-unavailable': `--to-registry names the target’s registry; ${noEncodeHint}`,
  retention: newTimesHint,
  timestamp: newTimesHint,
  'no-such-partition': 'Without --keep-partitions, the records are partitioned by key.',
  'unknown-partitioner':
    '--partitioner murmur2 hashes keys as Java does; --keep-partitions works if the target has all of the source’s partitions.',
}

const listOptionHints = ({ reason, rejection }: Pick<Failure, 'reason' | 'rejection'>): readonly string[] =>
  [(rejection && rejectionHints[rejection.code]) ?? [], (reason && optionHints[reason]) ?? []].flat()

async function runDryRun(context: CopyCommandContext, runner: CopyRunner, request: CopyRequest): Promise<void> {
  const preview = await runner.preview().catch(throwWithHint)
  await printCopyPreview(context, preview, request)
  const { problem, problemReason, rejection } = preview
  if (problem !== null)
    throw createFailure(
      `The copy would be refused: ${problem}`,
      listOptionHints({ ...(problemReason && { reason: problemReason }), ...(rejection && { rejection }) }),
    )
}

async function runCopy(
  context: CopyCommandContext,
  runner: CopyRunner,
  request: CopyRequest,
  fields: ResumeFields,
): Promise<void> {
  const { given, io } = context
  const resumeFile = { path: given.resume ?? join(tmpdir(), `brokerbench-copy-${randomUUID().slice(0, 8)}.json`), fields }
  const rerun = `run the same command ${given.resume === undefined ? `with --resume ${resumeFile.path}` : 'again'}`
  // An app that is killed sends no last report, so it must save checkpoints as it goes.
  const checkpointFile = given.resume !== undefined || runner.isServedByApp ? resumeFile : undefined
  const { lastProgress, copyError } = await attemptCopy(runner, createCopyProgressPrinter(io), checkpointFile)
  if (copyError instanceof NotRunningFailure)
    throw createFailure('the app stopped before the copy was complete', [
      given.resume !== undefined || existsSync(resumeFile.path)
        ? `To copy the rest, start the app and ${rerun}`
        : 'Some records may already have been written: check the topic.',
    ])
  if (given.resume === undefined) discardPathSync(resumeFile.path)
  // An interrupted copy prints this too, because a resumed one no longer knows what was hidden.
  if (lastProgress?.phase === 'writing') printHiddenRecordCommands(context, request, lastProgress.coverage)
  if (lastProgress?.done === true) {
    // Otherwise the last checkpoint stays, so that another run reports the same gaps.
    const isComplete = findFailingGaps(lastProgress.coverage).length === 0
    if (given.resume !== undefined && isComplete) writeResumeFile(resumeFile, completePosition)
    return await printCopyResult(context, lastProgress, request)
  }
  // The copy was interrupted or has failed.
  const resumePosition = lastProgress?.rest
  if (resumePosition !== undefined) writeResumeFile(resumeFile, resumePosition)
  const resumeHints = resumePosition === undefined ? [] : [`To copy the rest, ${rerun}`]
  if (io.signal.aborted) throw createFailure(`Stopped after ${plural(lastProgress?.records ?? 0, 'record')}.`, resumeHints)
  if (!(copyError instanceof FailureError)) throw copyError
  const { message, hint, code } = copyError.failure
  if (code === 'READ_ONLY' && resumeHints.length === 0) throw copyError
  throw createFailure(withoutControls(message), [
    ...(hint ? [hint] : []),
    ...listOptionHints(copyError.failure),
    ...(preventsResuming(copyError.failure) ? [] : resumeHints),
  ])
}

/** Returns an error instead of throwing it, because the last progress report is needed to resume a copy that has failed. */
async function attemptCopy(
  runner: CopyRunner,
  printProgress: (progress: CopyProgress) => void,
  resumeFile: ResumeTarget | undefined,
): Promise<{ readonly lastProgress: CopyProgress | undefined; readonly copyError?: unknown }> {
  let lastProgress: CopyProgress | undefined
  const onProgress = (progress: CopyProgress): void => {
    lastProgress = progress
    printProgress(progress)
  }
  try {
    await runner.copy(onProgress, resumeFile)
    return { lastProgress }
  } catch (copyError) {
    return { lastProgress, copyError }
  }
}
