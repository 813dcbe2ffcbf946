// The `slice` command. A slice is a selection of records with their offsets, schemas and group offsets, and a bundle is the file
// that holds one. The command always writes a bundle first. With `--out`, that file is the result. Without `--out`, the bundle is
// a temporary file, which the running app imports into the local cluster. `context.given` holds the command-line options.
import { resolve, basename } from 'node:path'
import { cancelled } from '../../../base/failures.ts'
import type { InputOf } from '../../../contract/contract.ts'
import type { TopicSet } from '../../../contract/topic-set.ts'
import { listTopicsInSet } from '../../../records/topic-set/list-topics.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { SliceProgress, SliceReport } from '../../../contract/views/slices.ts'
import { openMaskSource, createSliceMask } from '../../../transfer/slices/slice-mask.ts'
import type { Masking } from '../../../contract/masking.ts'
import type { SliceSource } from '../../../transfer/slices/slice-source.ts'
import { type SliceRequest, type SliceScan, type TakeOptions, writeSlice } from '../../../transfer/slices/take-slice.ts'
import { readMaskingOptions, readMaskingSecret, suggestKeepSafe } from '../masking/mask-options.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { parseLocalNames, sliceOptions, parseSliceRequest, parseTopicPattern, type SliceCommand } from './slice-options.ts'
import type { CommandDecoders } from '../records/command-decoding.ts'
import { selectDecoding, toDecoderInput } from '../records/selection-options.ts'
import { listDecodersOfSet, requireTopics } from '../records/topic-set-options.ts'
import { type AppCalls, connectToApp } from '../../connection/running-cluster.ts'
import { findDamageOfDirectory, snapshotFolder } from '../../../local-cluster/snapshots/snapshot-check.ts'
import { CommandCluster } from '../../connection/command-cluster.ts'
import { openCluster, openWithoutCluster } from '../../connection/open-cluster.ts'
import { clusterFolder } from '../../connection/default-folder.ts'
import { importSliceLocally } from './local-import.ts'
import { createSliceProgressListener, formatSliceReport, toSliceFailure } from './slice-output.ts'

export const slice = defineCommand({
  summary: 'Saves records with their offsets, schemas and group offsets to a bundle, or imports them into the local cluster.',
  options: sliceOptions,
  examples: ['orders --newest 100 --group billing --out bug.bundle', 'orders -c staging --from -1h --anonymize'],
  async run(context) {
    const { given, io } = context
    const masking = readMaskingOptions(context)
    const report = await runSlice(context, masking).catch((error: unknown) => {
      throw error instanceof FailureError ? toSliceFailure(error) : error
    })
    if (given.json) return await io.write(`${JSON.stringify(report)}\n`)
    const lines = [...formatSliceReport(report, { isAnonymized: masking?.anonymize === true }), ...suggestKeepSafe(masking)]
    await io.write(lines.map(line => `${withoutControls(line)}\n`).join(''))
    for (const note of report.notes) io.printError(`Note: ${withoutControls(note)}`)
  },
})

type DecodedSource = SliceSource & { readonly decoders: CommandDecoders }

interface SliceJob {
  readonly request: SliceRequest
  /** Selects the topics, instead of `request.topics`. */
  readonly pattern: TopicSet | undefined
  readonly masking: Masking | undefined
  /** The absolute path of the bundle. */
  readonly path: string
}

async function runSlice(context: SliceCommand, masking: Masking | undefined): Promise<SliceReport> {
  const { given } = context
  const request = parseSliceRequest(context)
  const pattern = parseTopicPattern(context)
  const localNames = parseLocalNames(context)
  const write = async (path: string) => (await writeBundle(context, { request, pattern, masking, path })).report as SliceReport
  if (given.out !== undefined) return await write(resolve(given.out))
  return await importSliceLocally(context, { topics: request.topics ?? [], localNames }, write)
}

/** Reads the cluster, directory or snapshot that the options name. */
async function writeBundle(context: SliceCommand, job: SliceJob): Promise<SliceProgress> {
  const { given, io } = context
  const { directory, snapshot } = given
  const clusterOption = given.connection ?? given['bootstrap-server'] ?? given['command-config']
  const sourceCount = [clusterOption, directory, snapshot].filter(it => it !== undefined).length
  if (sourceCount > 1)
    throw new UsageFailure('name one source: -b with an address, -c with a saved connection, --directory or --snapshot')
  const write = (source: DecodedSource) => writeInOwnProcess(context, source, job)
  if (directory !== undefined) {
    const path = resolve(directory)
    const damage = findDamageOfDirectory(path)
    if (damage !== undefined) throw new CommandFailure(damage)
    return await withDirectory(path, { name: basename(path), ...(await openWithoutCluster(context)) }, write)
  }
  if (snapshot !== undefined) {
    const path = snapshotFolder(given.data ?? clusterFolder(io), snapshot)
    return await withDirectory(path, { name: `snapshot ${snapshot}`, ...(await openWithoutCluster(context)) }, write)
  }
  const cluster = await CommandCluster.find(context)
  const { secretsHolder } = cluster.resolved
  if (secretsHolder !== undefined) return await writeInApp(context, connectToApp(secretsHolder), job)
  const { client, registry, decoders } = await openCluster(cluster)
  const [firstAddress = ''] = client.settings.bootstrap.map(({ host, port }) => `${host}:${port}`)
  return await write({ name: given.connection ?? firstAddress, client, registry, decoders, directory: null })
}

async function writeInApp(context: SliceCommand, app: AppCalls, { request, pattern, masking, path }: SliceJob) {
  const { given, io } = context
  const { start, untilMs, untilOffset, newest, ...selection } = request
  const topics = pattern === undefined ? request.topics : (await listDecodersOfSet(app, pattern, given)).topics.names
  const input: InputOf<'slices.take'> = {
    ...selection,
    connection: app.connection,
    topics: topics && [...topics],
    partitions: request.partitions && [...request.partitions],
    range: { start, untilMs, untilOffset, newest },
    decoders: toDecoderInput(given),
    ...(masking && { masking, maskingSecret: readMaskingSecret(io, given.data) }),
    target: { kind: 'bundle', path, overwrite: given.overwrite },
  }
  const options = { signal: io.signal, onItem: createSliceProgressListener(context) }
  return await app.run('slices.take', input, options).catch((error: unknown) => {
    throw io.signal.aborted ? cancelled(io.signal) : error
  })
}

async function writeInOwnProcess(context: SliceCommand, source: DecodedSource, { request, pattern, masking, path }: SliceJob) {
  const { given, io } = context
  const topics =
    pattern === undefined ? request.topics : requireTopics(await listTopicsInSet(source.client, pattern, io.signal), pattern)
  const options = createTakeOptions(context, source, { masking, hasFilter: Boolean(request.filter) })
  return await writeSlice({ ...request, topics }, source, { path, overwrite: given.overwrite }, options)
}

/** Returns the callbacks with which `writeSlice` reports its progress, and masks and decodes the records that it takes from the source. */
function createTakeOptions(
  context: SliceCommand,
  source: DecodedSource,
  { masking, hasFilter }: { readonly masking: Masking | undefined; readonly hasFilter: boolean },
): TakeOptions {
  const { given, io } = context
  const findDecoding = (topic: string) => selectDecoding(given, source, topic)
  return {
    signal: io.signal,
    onProgress: createSliceProgressListener(context),
    ...(masking && { maskFor: (scan: SliceScan) => createMask(context, source, masking, scan) }),
    // Only a filter needs the chosen decoders.
    ...(hasFilter && { decodingOf: findDecoding }),
  }
}

/**
 * Builds the mask, which replaces sensitive values with pseudonyms. This runs before the first record is written, and uses `scan` to
 * examine the selected records first.
 */
async function createMask({ given, io }: SliceCommand, source: DecodedSource, masking: Masking, scan: SliceScan) {
  const secret = readMaskingSecret(io, given.data)
  return await createSliceMask(await openMaskSource(source, io.signal, source.decoders.schemas), { masking, secret }, scan)
}

async function withDirectory<T>(
  directory: string,
  source: Pick<DecodedSource, 'name' | 'registry' | 'decoders'>,
  use: (source: DecodedSource) => Promise<T>,
): Promise<T> {
  // These modules are large and rarely needed, so they are imported on demand.
  const [{ createDirectoryClient }, { LogDirectoryError }] = await Promise.all([
    import('../../../transfer/slices/directory-client.ts'),
    import('../../../log-files/log-roots.ts'),
  ])
  try {
    const client = createDirectoryClient(directory)
    return await use({ ...source, client, directory }).finally(() => client.close())
  } catch (error) {
    throw error instanceof LogDirectoryError ? new CommandFailure(error.message) : error
  }
}
