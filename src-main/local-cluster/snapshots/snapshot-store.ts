import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { StopFiles } from '../../../broker-core/broker/cluster/broker.ts'
import { badInput, refused } from '../../base/failures.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { discardPath, removePath, renamePath } from '../../base/files/file-operations.ts'
import { describeCaseConflict, findCaseConflict } from '../../base/files/letter-case.ts'
import type { SnapshotView } from '../../contract/views/snapshots.ts'
import type { ClusterShape } from '../cluster-shape.ts'
import type { DataDirectory } from '../data/data-directory.ts'
import { brokersFitFirstFormat } from '../data/directory-format.ts'
import { chooseAddedPorts, type IsPortFree } from '../port-choice.ts'
import { forwardMetadata } from './forward-metadata.ts'
import { type BrokerFile, brokerFilesIn, sumFileBytes, copyFiles, requireSpace, type Volume } from './linked-copy.ts'
import { brokersFolderOf, validateSnapshotName, writeDescription, descriptionOf, newSnapshotId } from './saved-snapshots.ts'
import { savedSnapshots, type SnapshotDescription, snapshotFormat, findSnapshot, snapshotsFolderOf } from './saved-snapshots.ts'
import { writeSizes, verifySnapshotFiles } from './snapshot-check.ts'
import { restorePaths, swapBrokers } from './swap-brokers.ts'

/** At this limit, saving fails. */
const snapshotsMax = 200
/** At this limit, the oldest automatic snapshot is removed. */
const automaticMax = 5

/** Calls `copy` while no broker is writing, with the in-memory files that the running brokers provided, by folder. */
export type WhileHeld = (copy: (given: ReadonlyMap<string, StopFiles>) => void) => Promise<void>

/**
 * Applies a restore whose files are ready, and returns the new shape and the name of the automatic snapshot. The brokers must be stopped.
 * If this throws before it has called `onReplaced`, nothing has changed. After that, the next start of the app completes the restore.
 */
export type StagedRestore = (onReplaced: () => void) => Promise<{ readonly shape: ClusterShape; readonly replaced: string }>

/** The snapshots in a data directory. Callers make one change at a time. */
export class SnapshotStore {
  readonly #directory: DataDirectory
  readonly #path: string
  readonly #nowMs: () => number
  readonly #volume: Volume
  readonly #isPortFree: IsPortFree
  #removals: Promise<unknown> = Promise.resolve()

  constructor(directory: DataDirectory, nowMs: () => number, volume: Volume, isPortFree: IsPortFree) {
    this.#directory = directory
    this.#path = directory.path
    this.#nowMs = nowMs
    this.#volume = volume
    this.#isPortFree = isPortFree
  }

  list(): SnapshotView[] {
    return savedSnapshots(this.#path).map(({ view }) => view)
  }

  view(name: string): SnapshotView {
    return findSnapshot(this.#path, name).view
  }

  /** Resolves when the files of all removed snapshots have been deleted. */
  async settled(): Promise<void> {
    await this.#removals
  }

  async save(given: string, replaces: boolean, whileHeld: WhileHeld): Promise<SnapshotView> {
    const name = this.#freeName(given, replaces ? validateSnapshotName(given) : undefined)
    const all = savedSnapshots(this.#path)
    const old = all.find(({ view }) => view.name === name)
    if (old === undefined && all.length >= snapshotsMax)
      throw refused(`the limit of ${snapshotsMax} snapshots has been reached: delete one first`)
    const folder = join(snapshotsFolderOf(this.#path), newSnapshotId())
    const unfinished = `${folder}.unfinished`
    try {
      // Brokers write a little before they are held.
      requireSpace(this.#path, 0, this.#volume)
      await whileHeld(stopFiles => this.#copy(brokersFolderOf(unfinished), stopFiles))
      await this.#describe(unfinished, brokerFilesIn(brokersFolderOf(unfinished)), { name, isAutomatic: false })
      await renamePath(unfinished, folder)
    } catch (error) {
      await discardPath(unfinished, { recursive: true })
      throw error
    }
    try {
      if (old !== undefined) await this.#discardSnapshot(old.folder)
    } catch (error) {
      // Two snapshots must not have the same name.
      await this.#discardSnapshot(folder)
      throw error
    }
    return this.view(name)
  }

  async rename(name: string, to: string): Promise<SnapshotView> {
    const found = findSnapshot(this.#path, name)
    const next = this.#freeName(to, found.view.name)
    await writeDescription(found.folder, { ...descriptionOf(found), name: next, isAutomatic: false })
    return this.view(next)
  }

  async remove(name: string): Promise<void> {
    await this.#discardSnapshot(findSnapshot(this.#path, name).folder)
  }

  /** Prepares a restore while the brokers may still be running. Call `unstage` if it fails without having changed anything. */
  async stage(name: string, shape: ClusterShape): Promise<StagedRestore> {
    const found = findSnapshot(this.#path, name)
    const { brokers, ...cluster } = descriptionOf(found).cluster
    const paths = restorePaths(this.#path)
    await removePath(paths.folder, { recursive: true })
    copyFiles(this.#usableFiles(found.folder, name, brokers), brokersFolderOf(found.folder), paths.incoming, this.#volume)
    const next = { ...this.#directory.file, ...cluster, added: await addedWithPorts(cluster.added, shape, this.#isPortFree) }
    const users = shape.security === undefined ? [] : [shape.security.administrator.name, shape.security.application.name]
    const replaced = this.#automaticName()
    return async onReplaced => {
      await forwardMetadata(paths.incoming, this.#path, users)
      await this.#describe(paths.replaced, brokerFilesIn(this.#path), { name: replaced, isAutomatic: true })
      await swapBrokers(this.#path, this.#directory.file, next, onReplaced)
      this.#directory.adopt(next)
      const automatic = savedSnapshots(this.#path).filter(({ view }) => view.isAutomatic && view.name !== replaced)
      // One that is locked is removed by the next restore.
      for (const { folder } of automatic.slice(automaticMax - 1)) await this.#discardSnapshot(folder).catch(() => undefined)
      const { clusterId, voterDirectoryIds, added, properties: chosen } = next
      return { shape: { ...shape, clusterId, voterDirectoryIds, added, chosen }, replaced }
    }
  }

  async unstage(): Promise<void> {
    await discardPath(restorePaths(this.#path).folder, { recursive: true })
  }

  #usableFiles(folder: string, name: string, voters: number): BrokerFile[] {
    try {
      if (voters !== this.#directory.file.brokers)
        throw new Error(`it has ${voters} controllers, but this cluster has ${this.#directory.file.brokers}`)
      const files = verifySnapshotFiles(folder, this.#volume)
      // Throws for feature levels of a newer release.
      brokersFitFirstFormat(brokersFolderOf(folder))
      return files
    } catch (error) {
      throw refused(`the snapshot “${name}” cannot be restored: ${messageOf(error)}. Nothing was changed`)
    }
  }

  #copy(to: string, stopFiles: ReadonlyMap<string, StopFiles>): void {
    const files = brokerFilesIn(this.#path, broker => (stopFiles.get(broker)?.size ?? 0) > 0)
    const inMemory = new Map<string, string | Uint8Array>()
    for (const [broker, contents] of stopFiles) for (const [path, content] of contents) inMemory.set(`${broker}/${path}`, content)
    const onDisk = files.filter(({ path }) => !inMemory.has(path))
    copyFiles(onDisk, this.#path, to, this.#volume)
    for (const [path, content] of inMemory) writeFileSync(join(to, path), content, { flag: 'wx' })
  }

  async #describe(folder: string, files: readonly BrokerFile[], what: Pick<SnapshotDescription, 'name' | 'isAutomatic'>) {
    const { clusterId, brokers, voterDirectoryIds, added, properties } = this.#directory.file
    const cluster = { clusterId, brokers, voterDirectoryIds, added, properties }
    await writeSizes(folder, files)
    await writeDescription(folder, {
      version: snapshotFormat,
      ...what,
      savedAtMs: this.#nowMs(),
      bytes: sumFileBytes(files),
      cluster,
    })
  }

  /** `ownName` is that of the snapshot that is being renamed or replaced. */
  #freeName(given: string, ownName: string | undefined): string {
    const name = validateSnapshotName(given)
    const others = this.list().flatMap(view => (view.name === ownName ? [] : view.name))
    if (others.includes(name)) throw badInput(`a snapshot named “${name}” already exists`, 'Choose another name.')
    const conflict = findCaseConflict(this.#path, [name], others)
    if (conflict !== undefined) throw badInput(describeCaseConflict('snapshots', conflict), 'Choose another name.')
    return name
  }

  #automaticName(): string {
    const pattern = /^Before restore (?<number>\d{1,9})$/i
    const numbers = this.list().map(({ name }) => Number(pattern.exec(name)?.groups?.['number'] ?? 0))
    return `Before restore ${Math.max(0, ...numbers) + 1}`
  }

  /** Renames the folder, and deletes it in the background or else at the next start. Only the rename can fail. */
  async #discardSnapshot(folder: string): Promise<void> {
    if (!existsSync(folder)) return
    const aside = join(snapshotsFolderOf(this.#path), `${newSnapshotId()}.removed`)
    await renamePath(folder, aside)
    this.#removals = Promise.all([this.#removals, discardPath(aside, { recursive: true })]).then(() => undefined)
  }
}

/** An existing broker keeps its port. A restored one gets its old port, if that is free. */
async function addedWithPorts(requested: ClusterShape['added'], shape: ClusterShape, isPortFree: IsPortFree) {
  const portNow = (id: number) => shape.added.find(({ brokerId }) => brokerId === id)?.port
  const returning = requested.filter(({ brokerId }) => portNow(brokerId) === undefined)
  const taken = [...shape.ports, ...shape.added.map(({ port }) => port), ...Object.values(shape.security?.ports ?? {})]
  const isFree = async (host: string, port: number) => !shape.controllerPorts.includes(port) && (await isPortFree(host, port))
  const oldPorts = returning.map(({ port }) => port)
  const ports = await chooseAddedPorts(shape.host, taken, oldPorts, isFree)
  return requested.map(it => ({ brokerId: it.brokerId, port: portNow(it.brokerId) ?? (ports[returning.indexOf(it)] as number) }))
}
