// The `slice` command. A slice is a selection of records with their offsets, schemas and group offsets, and a bundle is the file
// that holds one. The command always writes a bundle first. With `--out`, that file is the result. Without `--out`, the bundle is
// a temporary file, which the running app imports into the local cluster. `context.given` holds the command-line options.
import { resolve } from 'node:path'
import type { TopicSet } from '../../../contract/topic-set.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { SliceReport } from '../../../contract/views/slices.ts'
import type { Masking } from '../../../contract/masking.ts'
import type { SliceRequest } from '../../../transfer/slices/take-slice.ts'
import { readMaskingOptions, readMaskingSecret, suggestKeepSafe } from '../masking/mask-options.ts'
import { withNameReview } from '../masking/name-review.ts'
import { openSliceSource, toSliceInput } from './slice-source.ts'
import { joinLines } from '../../shell/escaped-io.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { parseLocalNames, sliceOptions, parseSliceRequest, parseTopicPattern, type SliceCommand } from './slice-options.ts'
import { LogDirectoryError } from '../../../log-files/log-roots.ts'
import { importSliceLocally, type SliceResult } from './local-import.ts'
import { createSliceProgressListener, formatSliceReport, toSliceFailure } from './slice-output.ts'

export const slice = defineCommand({
  summary: 'Saves records with their offsets, schemas and group offsets to a bundle, or imports them into the local cluster.',
  options: sliceOptions,
  onlyReads: ({ given }) => given.out !== undefined,
  // It removes its partial bundle.
  settlesWork: () => true,
  examples: ['orders --newest 100 --group billing --out bug.bundle', 'orders -c staging --from -1h --anonymize'],
  async run(context) {
    const { given, io } = context
    const masking = readMaskingOptions(context)
    const report = await runSlice(context, masking).catch((error: unknown) => {
      if (error instanceof LogDirectoryError) throw new CommandFailure(error.message)
      throw error instanceof FailureError ? toSliceFailure(error) : error
    })
    if (given.json) return await io.write(`${JSON.stringify(report)}\n`)
    const lines = [...formatSliceReport(report, { isAnonymized: masking?.anonymize === true }), ...suggestKeepSafe(masking)]
    await io.write(joinLines(lines))
    for (const note of report.notes) io.printError(`Note: ${note}`)
  },
})

interface SliceJob {
  readonly request: SliceRequest
  /** Selects the topics, instead of `request.topics`. */
  readonly pattern: TopicSet | undefined
  readonly masking: Masking | undefined
  /** The absolute path of the bundle. */
  readonly path: string
}

async function runSlice(context: SliceCommand, masking: Masking | undefined): Promise<SliceResult> {
  const { given } = context
  const request = parseSliceRequest(context)
  const pattern = parseTopicPattern(context)
  const localNames = parseLocalNames(context)
  const write = (path: string) => writeBundle(context, { request, pattern, masking, path })
  if (given.out !== undefined) return await write(resolve(given.out))
  return await importSliceLocally(context, { topics: request.topics ?? [], localNames }, write)
}

async function writeBundle(context: SliceCommand, { request, pattern, masking, path }: SliceJob): Promise<SliceResult> {
  const { given, io } = context
  const source = await openSliceSource(context)
  const input = {
    ...(await toSliceInput(source, request, pattern)),
    decoders: await source.chooseDecoders(given),
    ...(masking && { masking, maskingSecret: readMaskingSecret(io, given.data) }),
    target: { kind: 'bundle', path, overwrite: given.overwrite } as const,
  }
  const { report, coverage } = await withNameReview(context, masking, () =>
    source.run('slices.take', input, { onItem: createSliceProgressListener(context) }),
  )
  return { ...(report as SliceReport), coverage }
}
