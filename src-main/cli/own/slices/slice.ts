// The `slice` command. A slice is a selection of records with their offsets, schemas and group offsets, and a bundle is the file
// that holds one. The command always writes a bundle first. With `--out`, that file is the result. Without `--out`, the bundle is
// a temporary file, which the running app imports into the local cluster. `context.given` holds the command-line options.
import { resolve, basename, join } from 'node:path'
import { mkdir } from 'node:fs/promises'
import { FailureError } from '../../../contract/failure.ts'
import { formatBytes, formatCount, plural } from '../../../shared/text/numbers.ts'
import type { SliceProgress, SliceReport } from '../../../contract/views/slices.ts'
import { openMaskSource, createSliceMask } from '../../../transfer/slices/slice-mask.ts'
import type { Masking } from '../../../contract/masking.ts'
import { formatMasking } from '../../../shared/wording/mask-report.ts'
import type { SliceSource } from '../../../transfer/slices/slice-source.ts'
import { type SliceScan, type TakeOptions, writeSlice } from '../../../transfer/slices/take-slice.ts'
import { announceSafeValues, readMaskingOptions, readMaskingSecret, suggestKeepSafe } from '../masking/mask-options.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { command } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { createProgressPrinter, formatProgressPercent } from '../../shell/progress.ts'
import { parseLocalNames, sliceOptions, parseSliceRequest, type SliceCommand } from './slice-options.ts'
import { commandDecoders } from '../records/command-decoding.ts'
import { selectDecoding } from '../records/selection-options.ts'
import { createClient } from '../../../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { discardPath } from '../../../base/files/file-operations.ts'
import { findDamageOfDirectory, snapshotFolder } from '../../../local-cluster/snapshots/snapshot-check.ts'
import { findSourceRegistry, findRegistryFromOption } from '../../connection/command-registry.ts'
import { defaultFolder } from '../../connection/default-folder.ts'
import { newStagingFolder, removeAbandonedStaging } from '../../../settings/directories.ts'
import { clusterRunningIn } from '../../connection/running-cluster.ts'

export const slice = command({
  summary: 'Saves records with their offsets, schemas and group offsets to a bundle, or imports them into the local cluster.',
  options: sliceOptions,
  examples: ['orders --newest 100 --group billing --out bug.bundle', 'orders -c staging --from -1h --anonymize'],
  async run(context) {
    const { given, io } = context
    const masking = readMaskingOptions(context)
    const report = await runSlice(context, masking).catch((error: unknown) => {
      throw error instanceof FailureError ? toCommandFailure(error) : error
    })
    if (given.json) return await io.write(`${JSON.stringify(report)}\n`)
    const lines = [...formatReport(report, { isAnonymized: masking?.anonymize === true }), ...suggestKeepSafe(masking)]
    await io.write(lines.map(line => `${withoutControls(line)}\n`).join(''))
    for (const note of report.notes) io.printError(`Note: ${withoutControls(note)}`)
  },
})

async function runSlice(context: SliceCommand, masking: Masking | undefined): Promise<SliceReport> {
  const { given, io } = context
  const request = parseSliceRequest(context)
  const writeBundle = (path: string) =>
    withSource(context, async source => {
      const decoders = commandDecoders(given, io, source.registry)
      const findDecoding = (topic: string) => selectDecoding(given, decoders, { topic, client: () => source.client })
      const options: TakeOptions = {
        signal: io.signal,
        onProgress: createProgressListener(context),
        ...(masking && { maskFor: createMaskFactory(context, source, masking) }),
        // Only a filter needs the chosen decoders.
        ...(request.filter && { decodingOf: findDecoding }),
      }
      const { report } = await writeSlice(request, source, { path, overwrite: given.overwrite }, options)
      return report as SliceReport
    })
  const localNames = parseLocalNames(context)
  if (given.out !== undefined) return await writeBundle(resolve(given.out))
  return await importIntoLocalCluster(context, { topics: request.topics ?? [], localNames }, writeBundle)
}

/**
 * Returns the function that builds the mask, which replaces sensitive values with pseudonyms. It is called before the first record is
 * written, and uses `scan` to examine the selected records first.
 */
const createMaskFactory = (context: SliceCommand, source: SliceSource, masking: Masking) => async (scan: SliceScan) => {
  const secret = readMaskingSecret(context.io, context.given.data)
  const mask = await createSliceMask(await openMaskSource(source, context.io.signal), { masking, secret }, scan)
  // Prints the values that `--keep-safe` leaves unmasked, while the user can still stop the command.
  announceSafeValues(context.io, mask.summarize().reports)
  return mask
}

function toCommandFailure({ failure: { code, message, hint, reason } }: FailureError): CommandFailure {
  if (code === 'CANCELLED') return new CommandFailure('stopped: nothing was kept')
  if (hint === undefined) return new CommandFailure(withoutControls(message))
  const advice = reason === 'FILE_EXISTS' ? 'Choose another name, or add --overwrite.' : hint
  const defaultExitStatus = undefined
  return new CommandFailure(withoutControls(message), defaultExitStatus, [advice])
}

function createProgressListener(context: SliceCommand): (progress: SliceProgress) => void {
  const printer = createProgressPrinter(context)
  return ({ phase, fraction, records, bytes }) => {
    if (phase === 'reading')
      printer.report(() => `${formatProgressPercent(fraction ?? 0)}: ${plural(records, 'record')}, ${formatBytes(bytes)} read`)
  }
}

function formatReport(
  { bundle, topics, groups, schemas: schemaCount, masked: maskedFields, leftOut, masking: maskingReports = [] }: SliceReport,
  { isAnonymized }: { readonly isAnonymized: boolean },
): string[] {
  const listsMaskedFields = maskedFields.length > 0 && !isAnonymized
  return [
    bundle === null ? 'The slice is in the local cluster.' : `Wrote ${bundle.path} (${formatBytes(bundle.sizeBytes)}).`,
    // Masking reports are matched to topics by index, not by name, because an import may have renamed the topics.
    ...topics.flatMap(({ name, records, partitions }, index) => [
      `${name}: ${plural(records, 'record')} in ${plural(partitions, 'partition')}`,
      ...(maskingReports[index] === undefined ? [] : formatMasking(maskingReports[index])),
    ]),
    ...(groups.length === 0 ? [] : [`Positions of ${groups.map(it => it.name).join(', ')}`]),
    ...(schemaCount === 0 ? [] : [plural(schemaCount, 'schema')]),
    ...(listsMaskedFields ? [`Masked: ${maskedFields.join(', ')}`] : []),
    ...leftOut.map(({ records, reason }) => `${formatCount(records)} left out because ${reason}`),
  ]
}

/** Opens the cluster, directory or snapshot that the options name, and keeps it open while `use` is running. */
async function withSource<T>(context: SliceCommand, use: (source: SliceSource) => Promise<T>): Promise<T> {
  const { given, io } = context
  const { directory, snapshot } = given
  const clusterOption = given.connection ?? given['bootstrap-server'] ?? given['command-config']
  const sourceCount = [clusterOption, directory, snapshot].filter(it => it !== undefined).length
  if (sourceCount > 1)
    throw new UsageFailure('name one source: -b with an address, -c with a saved connection, --directory or --snapshot')
  const readsFiles = directory !== undefined || snapshot !== undefined
  const registry = readsFiles ? await findRegistryFromOption(context) : await findSourceRegistry(context)
  if (directory !== undefined) {
    const path = resolve(directory)
    const damage = findDamageOfDirectory(path)
    if (damage !== undefined) throw new CommandFailure(damage)
    return await withDirectory(path, { name: basename(path), registry }, use)
  }
  if (snapshot !== undefined) {
    const path = snapshotFolder(given.data ?? defaultFolder(io), snapshot)
    return await withDirectory(path, { name: `snapshot ${snapshot}`, registry }, use)
  }
  const client = await context.connect()
  const [firstAddress = ''] = client.settings.bootstrap.map(({ host, port }) => `${host}:${port}`)
  return await use({ name: given.connection ?? firstAddress, client, registry, directory: null })
}

/** Reads a log directory through an ordinary Kafka client, whose network is replaced by one that responds from the files. */
async function withDirectory<T>(
  directory: string,
  nameAndRegistry: Pick<SliceSource, 'name' | 'registry'>,
  use: (source: SliceSource) => Promise<T>,
): Promise<T> {
  // These modules are large and rarely needed, so they are imported on demand.
  const [{ createDirectoryNetwork }, { directoryEndpoint }, { LogDirectoryError }] = await Promise.all([
    import('../../../log-files/directory-network.ts'),
    import('../../../log-files/opened-directory.ts'),
    import('../../../log-files/log-roots.ts'),
  ])
  const env = nodeEnv({ logger: { write: () => undefined } })
  const options = {
    bootstrap: `${directoryEndpoint.host}:${directoryEndpoint.port}`,
    clientId: 'brokerbench-slice',
    retries: false,
  }
  try {
    const client = createClient(options, { ...env, network: createDirectoryNetwork(directory, env) })
    return await use({ ...nameAndRegistry, client, directory }).finally(() => client.close())
  } catch (error) {
    throw error instanceof LogDirectoryError ? new CommandFailure(error.message) : error
  }
}

interface IncomingTopics {
  /** The topics that the command line names. Empty with `--all-topics`. */
  readonly topics: readonly string[]
  /** The local name of each topic that `--as` renames, by its name in the source. */
  readonly localNames: Readonly<Record<string, string>>
}

/** Calls `writeBundle` to create a bundle in the data directory, and then has the running app import it. */
async function importIntoLocalCluster(
  { given, io }: SliceCommand,
  { topics, localNames }: IncomingTopics,
  writeBundle: (path: string) => Promise<SliceReport>,
): Promise<SliceReport> {
  const dataDirectory = resolve(given.data ?? defaultFolder(io))
  const localNameByTopic = new Map(Object.entries(localNames))
  const cluster = clusterRunningIn(dataDirectory, 'start it, name its directory with --data, or write a bundle with --out')
  const existingTopics = await cluster.call('topics.names', { connection: 'local' })
  const conflictingTopic = topics.map(topic => localNameByTopic.get(topic) ?? topic).find(name => existingTopics.includes(name))
  if (conflictingTopic !== undefined)
    throw new CommandFailure(
      `the local cluster already has a topic ${conflictingTopic}: delete it, or choose another name with --as`,
    )
  await removeAbandonedStaging(dataDirectory)
  const folder = newStagingFolder(dataDirectory)
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 })
    const path = join(folder, 'slice.bundle')
    // Only the report of the bundle says what was masked, so those fields are added to the report of the import.
    const { notes, masked, masking } = await writeBundle(path)
    const imported = (await cluster.run('slices.open', { path, names: localNames }, { signal: io.signal })).report as SliceReport
    return { ...imported, masked, ...(masking && { masking }), notes: [...notes, ...imported.notes] }
  } finally {
    await discardPath(folder, { recursive: true })
  }
}
