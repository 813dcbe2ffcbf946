// Exports the local cluster to a folder from which Apache Kafka can run it with Docker Compose. The folder gets each node's data
// and properties, a README and compose.yaml. A failed export is removed again.
import { randomBytes } from 'node:crypto'
import { existsSync, constants, realpathSync } from 'node:fs'
import { writeFile, chmod, copyFile, mkdir, readdir, stat, utimes } from 'node:fs/promises'
import { join, basename, dirname, sep } from 'node:path'
import { refuseNewerDirectory } from '../../../broker-core/broker/metadata-log/stored-levels.ts'
import { inspectStoredLog } from '../../../broker-core/broker/metadata-log/stored-log-end.ts'
import { metadataDirectoryName } from '../../../broker-core/broker/storage/directory/directory-opening.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { brokerDirectory } from '../cluster-shape.ts'
import { javaLines, writeClientFiles } from '../security/client-files.ts'
import { defaultListenerOptions } from '../security/listener-options.ts'
import { appendSchemas, type RetiredSchemas, withSchemasTopic } from './append-schemas.ts'
import { type ExportPlan, type KafkaExportOptions, planExport } from './export-plan.ts'
import { clientFolderName, composeFile, readme } from './export-texts.ts'
import { kafkaProperties, nodeFiles, nodeName, publishedBootstrap } from './kafka-nodes.ts'
import { needsStartError, type SourceCluster } from './source-cluster.ts'
import { pickMostComplete, readMetadata, type StoredMetadata, writeMetadata } from './stored-metadata.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { diskFullFailure } from '../../base/files/file-errors.ts'
import { discardPath, removePath } from '../../base/files/file-operations.ts'
import { describeCaseConflict, findCaseConflict } from '../../base/files/letter-case.ts'
import { readSettledView } from '../../../broker-core/kafka/env/postponed/settled-view.ts'

export interface ExportJob extends KafkaExportOptions {
  readonly source: SourceCluster
  /** The folder with the brokers' files, which must not change during the export: a locked data directory, or a snapshot. */
  readonly from: string
  readonly to: string
  readonly signal: AbortSignal
  /** Absent if the cluster has no ledger of schema ids. */
  readonly readRetiredSchemas?: (() => Promise<RetiredSchemas>) | undefined
}

const retiredNote = 'Schema ids from before a restore or a reset still resolve, through subjects named _retired-id-N.'

/** Writes everything that Apache Kafka needs to run the cluster, or nothing on failure. The files that start it are written last. */
export const writeExport = (job: ExportJob, env: Env): Promise<ExportPlan> =>
  fillFolder(job.to, async () => {
    const stored = await readNewestMetadata(job, env)
    // Without a topic, no record can use a schema.
    const retired = stored.image.topicsByName.size === 0 ? undefined : await job.readRetiredSchemas?.()
    const hasRetired = retired !== undefined && retired.records.length > 0
    const brokerIds = job.source.members.map(it => it.brokerId)
    const metadata = hasRetired ? { ...stored, image: withSchemasTopic(stored.image, brokerIds) } : stored
    const interBrokerPassword = randomBytes(18).toString('base64url')
    const planned = planExport(job.source, metadata, job, interBrokerPassword)
    const plan = { ...planned, notes: [...planned.notes, ...(retired?.notes ?? []), ...(hasRetired ? [retiredNote] : [])] }
    for (const { nodeId } of plan.nodes) {
      const dataFolder = join(job.to, nodeName(nodeId), nodeFiles.data)
      await copyTree(brokerDirectory(job.from, nodeId), dataFolder, {
        signal: job.signal,
        except: [metadataDirectoryName, '.lock'],
      })
      // Every node gets the same metadata, rewritten for its new addresses, instead of a copy of its own log.
      writeMetadata(join(dataFolder, metadataDirectoryName), plan.metadata, env)
    }
    if (hasRetired) await appendSchemas(job.to, plan.metadata.image, retired, env)
    await writeSettings(job, plan, env)
    await writeFile(join(job.to, 'README.md'), readme(plan))
    // The containers run as the owner of the files. Windows has no user ids.
    const containerUser = process.getuid && `${process.getuid()}:${process.getgid?.()}`
    await writeFile(join(job.to, 'compose.yaml'), composeFile(plan, containerUser))
    job.signal.throwIfAborted()
    return plan
  })

/** Reads each broker's metadata log from a scratch copy, which leaves the source untouched, and returns the most complete one. */
async function readNewestMetadata({ from, signal, source, to }: ExportJob, env: Env): Promise<StoredMetadata> {
  const copies: StoredMetadata[] = []
  const scratch = join(to, metadataDirectoryName)
  for (const { brokerId } of source.members) {
    const directory = brokerDirectory(from, brokerId)
    assertExportable(directory, brokerId, env)
    await copyTree(join(directory, metadataDirectoryName), scratch, { signal })
    copies.push(readMetadata(scratch, source.file.clusterId, env))
    await removePath(scratch, { recursive: true })
  }
  const newest = pickMostComplete(copies)
  if (newest === undefined) throw needsStartError('the cluster has no brokers')
  return newest
}

/** Throws unless a broker's directory is complete, and in a format that this release knows. */
function assertExportable(directory: string, brokerId: number, env: Env): void {
  // A `needsStartError` tells the user to start the cluster before exporting it.
  if (!existsSync(join(directory, metadataDirectoryName))) throw needsStartError(`broker ${brokerId} has no metadata log`)
  // A broker cannot always change a file that another program has open, so it postpones that change. If the broker stops in the
  // meantime, its files are outdated until its next start.
  const { hasPostponedChanges } = readSettledView(directory, env.disk)
  if (hasPostponedChanges) throw needsStartError(`broker ${brokerId} stopped while another program was using its files`)
  refuseNewerDirectory(directory, env)
  const { end, hasRun, damagedSnapshots } = inspectStoredLog(join(directory, metadataDirectoryName), env)
  if ((hasRun && end === undefined) || damagedSnapshots.length > 0)
    throw needsStartError(`the metadata log of broker ${brokerId} is damaged`)
}

/** Writes each node's properties. A secured cluster also gets a key store for each node, and the files that its clients need. */
async function writeSettings({ source: { security }, to }: ExportJob, plan: ExportPlan, env: Env): Promise<void> {
  for (const node of plan.nodes) {
    const write = (name: string, text: string) => writeFile(join(to, nodeName(node.nodeId), name), text, { mode: 0o600 })
    await write(nodeFiles.properties, javaLines(Object.fromEntries(kafkaProperties(plan, node))))
    if (security !== undefined) await write(nodeFiles.keyStore, security.keyStorePem)
  }
  if (security === undefined) return
  const folder = join(to, clientFolderName)
  await writeClientFiles({
    ...security,
    listener: defaultListenerOptions,
    folder,
    bootstrap: publishedBootstrap(plan),
    nowMs: env.clock.nowMs(),
  })
}

/** This marker file exists until the export is complete, so that an interrupted export cannot be mistaken for a cluster. */
const markerName = 'UNFINISHED'

/** Throws an Error unless an export may be written to `folder`. Changes nothing. */
export async function checkTargetFolder(folder: string, dataDirectory: string): Promise<void> {
  if (isInside(folder, dataDirectory))
    throw new Error(`${folder} is inside the data directory: choose a folder outside ${dataDirectory}`)
  if (!existsSync(folder)) return
  if (!(await stat(folder)).isDirectory()) throw new Error(`${folder} is a file: choose a new or empty folder`)
  const names = await readdir(folder)
  if (names.includes(markerName)) throw new Error(`${folder} has an export that was not finished: delete it, and try again`)
  if (names.length > 0) throw new Error(`${folder} is not empty: choose a new or empty folder`)
}

/** The trailing separators keep `/data-2` from counting as inside `/data`. */
const isInside = (path: string, parent: string): boolean =>
  join(resolveRealPath(path), sep).startsWith(join(resolveRealPath(parent), sep))

/** Resolves the links in a path whose last parts need not exist yet. */
const resolveRealPath = (path: string): string =>
  existsSync(path) || dirname(path) === path ? realpathSync.native(path) : join(resolveRealPath(dirname(path)), basename(path))

/** Lets `fill` write into a folder that `checkTargetFolder` has accepted. If that fails, the folder is restored to its previous state. */
export async function fillFolder<T>(folder: string, fill: () => Promise<T>): Promise<T> {
  const markerPath = join(folder, markerName)
  // The outermost folder that `mkdir` had to create, if any.
  let createdFolder: string | undefined
  // Only the export that has created the marker may delete the folder's content.
  let ownsMarker = false
  try {
    createdFolder = await mkdir(folder, { recursive: true, mode: 0o700 })
    // Fails if another export has just started here.
    await writeFile(markerPath, '', { flag: 'wx' })
    ownsMarker = true
    const result = await fill()
    await removePath(markerPath)
    return result
  } catch (error) {
    if (ownsMarker) await emptyFolder(folder)
    // A remaining marker belongs to another export, or marks files that could not be deleted. The folder then has to stay.
    if (createdFolder !== undefined && !existsSync(markerPath)) await discardPath(createdFolder, { recursive: true })
    const diskFull = diskFullFailure(error, `nothing was exported to ${folder}`, 'Free some space, or choose another disk.')
    throw diskFull ?? new Error(`nothing was exported: ${messageOf(error)}`, { cause: error })
  }
}

/** Deletes the folder's content. The marker file is deleted last, and only if no locked file had to be left behind. */
async function emptyFolder(folder: string): Promise<void> {
  for (const name of await readdir(folder)) if (name !== markerName) await discardPath(join(folder, name), { recursive: true })
  const hasOnlyMarker = (await readdir(folder)).length === 1
  if (hasOnlyMarker) await discardPath(join(folder, markerName))
}

interface CopyOptions {
  readonly signal: AbortSignal
  /** Entries of the top folder to skip. */
  readonly except?: readonly string[]
}

/**
 * Clones files where the file system supports it, and copies them otherwise. Never uses hard links, because Kafka modifies files in
 * place. File times are preserved, because retention uses them for records without a timestamp.
 */
async function copyTree(from: string, to: string, { except = [], signal }: CopyOptions): Promise<void> {
  signal.throwIfAborted()
  const stats = await stat(from)
  if (stats.isDirectory()) {
    await mkdir(to, { recursive: true, mode: 0o700 })
    const names = (await readdir(from)).filter(name => !except.includes(name))
    const conflict = findCaseConflict(to, names)
    if (conflict !== undefined)
      throw new Error(`${describeCaseConflict('partitions', conflict)}: choose a folder on another disk`)
    for (const name of names) await copyTree(join(from, name), join(to, name), { signal })
    return
  }
  await copyFile(from, to, constants.COPYFILE_FICLONE)
  await chmod(to, 0o600)
  await utimes(to, stats.atime, stats.mtime)
}
