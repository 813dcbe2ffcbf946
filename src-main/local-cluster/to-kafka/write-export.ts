import { randomBytes } from 'node:crypto'
import { existsSync, constants, realpathSync } from 'node:fs'
import { writeFile, chmod, copyFile, mkdir, readdir, stat, utimes } from 'node:fs/promises'
import { join, basename, dirname, sep } from 'node:path'
import { refuseNewerDirectory } from '../../../broker-core/broker/metadata-log/stored-levels.ts'
import { metadataDirectoryName } from '../../../broker-core/broker/storage/directory/directory-opening.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { brokerDirectory } from '../cluster-shape.ts'
import { javaLines, writeClientFiles } from '../security/client-files.ts'
import { defaultListenerOptions } from '../security/listener-options.ts'
import { type ExportPlan, type KafkaExportOptions, planExport } from './export-plan.ts'
import { clientFolderName, composeFile, readme } from './export-texts.ts'
import { kafkaProperties, nodeFiles, nodeName, publishedBootstrap } from './kafka-nodes.ts'
import { needsStartError, type SourceCluster } from './source-cluster.ts'
import { pickMostComplete, readMetadata, type StoredMetadata, writeMetadata } from './stored-metadata.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { diskFullFailure } from '../../base/files/file-errors.ts'
import { discardPath, removePath } from '../../base/files/file-operations.ts'
import { describeCaseConflict, findCaseConflict } from '../../base/files/letter-case.ts'
import { readSettled } from '../../../broker-core/kafka/env/postponed/settled-view.ts'

export interface ExportJob extends KafkaExportOptions {
  readonly source: SourceCluster
  /** The folder with the brokers' files, which must not change during the export: a locked data directory, or a snapshot. */
  readonly from: string
  readonly to: string
  readonly signal: AbortSignal
}

/** Writes everything that Apache Kafka needs to run the cluster, or nothing on failure. The files that start it are written last. */
export const writeExport = (job: ExportJob, env: Env): Promise<ExportPlan> =>
  fillFolder(job.to, async () => {
    const plan = planExport(job.source, await newestMetadata(job, env), job, randomBytes(18).toString('base64url'))
    for (const { nodeId } of plan.nodes) {
      const data = join(job.to, nodeName(nodeId), nodeFiles.data)
      await copyTree(brokerDirectory(job.from, nodeId), data, { signal: job.signal, except: [metadataDirectoryName, '.lock'] })
      writeMetadata(join(data, metadataDirectoryName), plan.metadata, env)
    }
    await writeSettings(job, plan, env)
    await writeFile(join(job.to, 'README.md'), readme(plan))
    await writeFile(
      join(job.to, 'compose.yaml'),
      composeFile(plan, process.getuid && `${process.getuid()}:${process.getgid?.()}`),
    )
    job.signal.throwIfAborted()
    return plan
  })

async function newestMetadata({ from, signal, source, to }: ExportJob, env: Env): Promise<StoredMetadata> {
  const copies: StoredMetadata[] = []
  const scratch = join(to, metadataDirectoryName)
  for (const { brokerId } of source.members) {
    const directory = brokerDirectory(from, brokerId)
    if (!existsSync(join(directory, metadataDirectoryName))) throw needsStartError(`broker ${brokerId} has no metadata log`)
    if (readSettled(directory, env.disk).hasPostponedChanges)
      throw needsStartError(`broker ${brokerId} stopped while another program was using its files`)
    refuseNewerDirectory(directory, env)
    await copyTree(join(directory, metadataDirectoryName), scratch, { signal })
    copies.push(readMetadata(scratch, source.file.clusterId, env))
    await removePath(scratch, { recursive: true })
  }
  const newest = pickMostComplete(copies)
  if (newest === undefined) throw needsStartError('the cluster has no brokers')
  return newest
}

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

/** This file exists until the export is complete, so that an interrupted export cannot be mistaken for a cluster. */
const unfinishedName = 'UNFINISHED'

/** Throws an Error unless an export may be written to `folder`. Changes nothing. */
export async function checkFolder(folder: string, dataDirectory: string): Promise<void> {
  if (join(resolveRealPath(folder), sep).startsWith(join(resolveRealPath(dataDirectory), sep)))
    throw new Error(`${folder} is inside the data directory: choose a folder outside ${dataDirectory}`)
  if (!existsSync(folder)) return
  if (!(await stat(folder)).isDirectory()) throw new Error(`${folder} is a file: choose a new or empty folder`)
  const names = await readdir(folder)
  if (names.includes(unfinishedName)) throw new Error(`${folder} has an export that was not finished: delete it, and try again`)
  if (names.length > 0) throw new Error(`${folder} is not empty: choose a new or empty folder`)
}

/** Resolves the links in a path whose last parts need not exist yet. */
const resolveRealPath = (path: string): string =>
  existsSync(path) || dirname(path) === path ? realpathSync.native(path) : join(resolveRealPath(dirname(path)), basename(path))

/** Lets `fill` write into a folder that `checkFolder` has accepted. If that fails, the folder is restored to its previous state. */
export async function fillFolder<T>(folder: string, fill: () => Promise<T>): Promise<T> {
  const mark = join(folder, unfinishedName)
  let created: string | undefined
  let isOurs = false
  try {
    created = await mkdir(folder, { recursive: true, mode: 0o700 })
    // Fails if another export has just started here.
    await writeFile(mark, '', { flag: 'wx' })
    isOurs = true
    const result = await fill()
    await removePath(mark)
    return result
  } catch (error) {
    if (isOurs) await emptyFolder(folder)
    if (created !== undefined && !existsSync(mark)) await discardPath(created, { recursive: true })
    const diskFull = diskFullFailure(error, `nothing was exported to ${folder}`, 'Free some space, or choose another disk.')
    throw diskFull ?? new Error(`nothing was exported: ${messageOf(error)}`, { cause: error })
  }
}

/** If a locked file stays behind, so does the mark that the export is unfinished. */
async function emptyFolder(folder: string): Promise<void> {
  for (const name of await readdir(folder))
    if (name !== unfinishedName) await discardPath(join(folder, name), { recursive: true })
  if ((await readdir(folder)).length === 1) await discardPath(join(folder, unfinishedName))
}

interface Copying {
  readonly signal: AbortSignal
  /** Entries of the top folder to skip. */
  readonly except?: readonly string[]
}

/**
 * Clones files where the file system supports it, and copies them otherwise. Never uses hard links, because Kafka modifies files in
 * place. File times are preserved, because retention uses them for records without a timestamp.
 */
async function copyTree(from: string, to: string, { except = [], signal }: Copying): Promise<void> {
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
