// Runs the work of the `copy` command, either in the running app or in this process.
import { createHash, randomUUID } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { refused } from '../../../base/failures.ts'
import type { FailureError } from '../../../contract/failure.ts'
import type { CopyPreview, CopyProgress } from '../../../contract/views/copy.ts'
import type { CopyContext, CopyRequest } from '../../../transfer/copy/copy-context.ts'
import { copyRecords } from '../../../transfer/copy/copy-records.ts'
import { withMasking } from '../../../transfer/copy/masked-copy.ts'
import { previewCopy } from '../../../transfer/copy/preview-copy.ts'
import { type ResumeTarget, writeResumeFile } from '../../../transfer/copy/write-resume-file.ts'
import { openMaskSource } from '../../../transfer/slices/slice-mask.ts'
import { announceDefaultTarget, CommandCluster } from '../../connection/command-cluster.ts'
import { NotRunningFailure } from '../../connection/control-client.ts'
import { type OpenCluster, openCluster } from '../../connection/open-cluster.ts'
import { type AppConnection, findCommonApp } from '../../connection/resolve-cluster.ts'
import { type AppCalls, connectToApp } from '../../connection/running-cluster.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { readMaskingSecret } from '../masking/mask-options.ts'
import type { CopyCommandContext } from './copy-options.ts'
import { selectDecoding, toDecoderInput } from './selection-options.ts'

export interface CopyRunner {
  /** Reads all selected records, and writes nothing. */
  preview(): Promise<CopyPreview>
  /** If the copy fails or the command is interrupted, the last report has the position to resume from. */
  copy(onProgress: (progress: CopyProgress) => void, resumeFile: ResumeTarget | undefined): Promise<void>
}

const stopIntervalMs = 200

export async function openCopyRunner(context: CopyCommandContext, request: CopyRequest): Promise<CopyRunner> {
  const [source, target] = await Promise.all([CommandCluster.find(context), CommandCluster.findTarget(context)])
  const servers = findCommonApp(source.resolved, target.resolved)
  if (servers !== undefined) return createRunnerInApp(context, request, servers)
  const copyContext = await openCopyContext(context, request, { source, target })
  const readsAllRecords = true
  return {
    preview: () => previewCopy(copyContext, readsAllRecords),
    copy: (emit, resumeFile) =>
      copyRecords(copyContext, { emit, keep: resumeFile && (position => writeResumeFile(resumeFile, position)) }),
  }
}

/** Connects to both clusters, and sets up decoding and masking. */
async function openCopyContext(
  context: CopyCommandContext,
  request: CopyRequest,
  clusters: Readonly<Record<'source' | 'target', CommandCluster>>,
): Promise<CopyContext> {
  const { given, io } = context
  const target = await openCluster(clusters.target)
  if (clusters.target.isDefault) announceDefaultTarget(context)
  const source = await openCluster(clusters.source, [request.topic])
  if (source.client.cluster().topics.get(request.topic)?.error === 'UNKNOWN_TOPIC_OR_PARTITION')
    throw new CommandFailure(`topic ${request.topic} does not exist`)
  const decoding = selectDecoding(given, source, request.topic)
  // Each request to a broker adds a listener, which Node would report as a leak.
  setMaxListeners(0, io.signal)
  const copyContext = { source: toCopySide(source), target: toCopySide(target), request, decoding, signal: io.signal }
  if (request.masking === undefined) return copyContext
  const { schemas } = await openMaskSource(source, io.signal, source.decoders.schemas)
  return await withMasking(copyContext, schemas, { secret: () => readMaskingSecret(io) })
}

const toCopySide = ({ client, registry, decoders }: OpenCluster) => ({ client, registry, schemas: decoders.schemas })

function createRunnerInApp(
  { given, io }: CopyCommandContext,
  request: CopyRequest,
  [source, target]: readonly [AppConnection, AppConnection],
): CopyRunner {
  const app = connectToApp(source)
  const input = {
    ...request,
    ...toDecoderInput(given),
    connection: source.connection,
    partitions: request.partitions && [...request.partitions],
    ranges: null,
    to: { ...request.to, connection: target.connection },
    ...(request.masking && { maskingSecret: readMaskingSecret(io), readsSchemasTopic: true }),
  }
  return {
    preview: () => app.call('transfer.previewCopy', { ...input, readsAll: true }, { signal: io.signal }),
    async copy(onItem, resumeTarget) {
      const resumeFile = resumeTarget && { ...resumeTarget, path: resolve(resumeTarget.path) }
      // The app rejects a second copy with the same id. So a rerun cannot overtake the copy of a command that has just been killed.
      const run = resumeFile === undefined ? randomUUID() : createHash('sha256').update(resumeFile.path).digest('hex')
      // Cancelling the stream would lose its last report, so an interrupted command stops the copy instead.
      const ended = new AbortController()
      const stop = () => void stopCopy(app, run, ended.signal)
      if (io.signal.aborted) return
      io.signal.addEventListener('abort', stop, { signal: ended.signal })
      try {
        await app.run('transfer.copy', { ...input, run, resumeFile }, { signal: ended.signal, onItem })
      } catch (error) {
        throw error instanceof NotRunningFailure ? describeLostApp(resumeFile) : error
      } finally {
        ended.abort()
      }
    },
  }
}

/** Repeats the request until the copy has ended, because the app ignores it while the copy is still starting. */
async function stopCopy(app: AppCalls, run: string, ended: AbortSignal): Promise<void> {
  while (!ended.aborted) {
    await app.call('transfer.stopCopy', { run }, { signal: ended }).catch(() => undefined)
    await delay(stopIntervalMs, undefined, { signal: ended }).catch(() => undefined)
  }
}

const describeLostApp = (resumeFile: ResumeTarget | undefined): FailureError =>
  refused(
    'the app stopped before the copy was complete',
    resumeFile === undefined
      ? 'Some records may already have been written: check the topic.'
      : 'To copy the rest, start the app and run the same command again.',
  )
