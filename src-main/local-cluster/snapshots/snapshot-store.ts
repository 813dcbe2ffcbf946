// Saves and restores snapshots of the local cluster. A snapshot is a folder with a copy of all brokers' files and a description.
// A restore has two steps: `stage` copies the snapshot's files aside while the brokers are running, and the function that it
// returns swaps them in once the brokers have stopped. The replaced files become an automatic snapshot, such as "Before restore 3".
// A cluster's "shape" is its complete configuration: its id, brokers, ports, security and server properties.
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
import { brokersFitFirstFormat as checkFeatureLevels } from '../data/directory-format.ts'
import { chooseAddedPorts, type IsPortFree } from '../port-choice.ts'
import { carryOverMetadata } from './forward-metadata.ts'
import { type BrokerFile, brokerFilesIn, sumFileBytes, copyFiles, requireSpace, type Volume } from './linked-copy.ts'
import { brokersFolderOf, validateSnapshotName, writeDescription, descriptionOf, newSnapshotId } from './saved-snapshots.ts'
import { savedSnapshots, type SnapshotDescription, snapshotFormat, findSnapshot, snapshotsFolderOf } from './saved-snapshots.ts'
import { writeSizes, verifySnapshotFiles } from './snapshot-check.ts'
import { restorePaths, swapBrokers } from './swap-brokers.ts'

/** At this limit, saving fails. */
const snapshotsMax = 200
/** At this limit, the oldest automatic snapshot is removed. */
const automaticMax = 5

/**
 * Blocks all brokers, so that none is writing, and calls `copy`. Each blocked broker provides the files that it would write at a clean
 * shutdown, so that the snapshot needs no recovery. They are passed in memory, as `stopFiles`, by the name of the broker's folder.
 */
export type WhileBrokersBlocked = (copy: (stopFiles: ReadonlyMap<string, StopFiles>) => void) => Promise<void>

/**
 * Applies a restore whose files are ready, and returns the new shape and the name of the automatic snapshot. The brokers must be stopped.
 * If this throws before it has called `onReplaced`, nothing has changed. After that, the next start of the app completes the restore.
 */
export type StagedRestore = (onReplaced: () => void) => Promise<{ readonly shape: ClusterShape; readonly replaced: string }>

/** The snapshots in a data directory. Callers make one change at a time. */
export class SnapshotStore {
  /** Its `file` is the content of `cluster.json`, the stored part of the cluster's configuration. */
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

  async save(requestedName: string, replacesExisting: boolean, whileBrokersBlocked: WhileBrokersBlocked): Promise<SnapshotView> {
    const replacedName = replacesExisting ? validateSnapshotName(requestedName) : undefined
    const name = this.#requireFreeName(requestedName, replacedName)
    const snapshots = savedSnapshots(this.#path)
    const replacedSnapshot = snapshots.find(({ view }) => view.name === name)
    if (replacedSnapshot === undefined && snapshots.length >= snapshotsMax)
      throw refused(`the limit of ${snapshotsMax} snapshots has been reached: delete one first`)
    const folder = join(snapshotsFolderOf(this.#path), newSnapshotId())
    const unfinishedFolder = `${folder}.unfinished`
    try {
      this.#requireDiskNotFull()
      const brokersFolder = brokersFolderOf(unfinishedFolder)
      await whileBrokersBlocked(stopFiles => this.#copyBrokerFiles(brokersFolder, stopFiles))
      await this.#writeDescriptionFiles(unfinishedFolder, brokerFilesIn(brokersFolder), { name, isAutomatic: false })
      await renamePath(unfinishedFolder, folder)
    } catch (error) {
      await discardPath(unfinishedFolder, { recursive: true })
      throw error
    }
    try {
      if (replacedSnapshot !== undefined) await this.#discardSnapshot(replacedSnapshot.folder)
    } catch (error) {
      // Two snapshots must not have the same name.
      await this.#discardSnapshot(folder)
      throw error
    }
    return this.view(name)
  }

  async rename(name: string, to: string): Promise<SnapshotView> {
    const snapshot = findSnapshot(this.#path, name)
    const newName = this.#requireFreeName(to, snapshot.view.name)
    await writeDescription(snapshot.folder, { ...descriptionOf(snapshot), name: newName, isAutomatic: false })
    return this.view(newName)
  }

  async remove(name: string): Promise<void> {
    await this.#discardSnapshot(findSnapshot(this.#path, name).folder)
  }

  /** Prepares a restore while the brokers may still be running. Call `unstage` if it fails without having changed anything. */
  async stage(name: string, shape: ClusterShape): Promise<StagedRestore> {
    const snapshot = findSnapshot(this.#path, name)
    // A cluster's initial brokers are also its controllers, so their number is fixed. The brokers that came later are listed in `added`.
    const { brokers: controllerCount, ...savedCluster } = descriptionOf(snapshot).cluster
    // The restore works in `paths.folder`. The snapshot's files go to `paths.incoming`, and the current ones later to `paths.replaced`.
    const paths = restorePaths(this.#path)
    await removePath(paths.folder, { recursive: true })
    const files = this.#listRestorableFiles(snapshot.folder, name, controllerCount)
    copyFiles(files, brokersFolderOf(snapshot.folder), paths.incoming, this.#volume)
    const restoredClusterFile = {
      ...this.#directory.file,
      ...savedCluster,
      added: await assignPortsToAddedBrokers(savedCluster.added, shape, this.#isPortFree),
    }
    const builtInUsers = shape.security === undefined ? [] : [shape.security.administrator.name, shape.security.application.name]
    const automaticName = this.#nextAutomaticName()
    return async onReplaced => {
      // Leader epochs, producer ids and the passwords of the built-in users must not be rolled back to their values in the snapshot.
      await carryOverMetadata(paths.incoming, this.#path, builtInUsers)
      // The current files are described before the swap, which then turns them into the automatic snapshot.
      await this.#writeDescriptionFiles(paths.replaced, brokerFilesIn(this.#path), { name: automaticName, isAutomatic: true })
      await swapBrokers(this.#path, this.#directory.file, restoredClusterFile, onReplaced)
      // The swap has rewritten `cluster.json`, so update the cached content.
      this.#directory.adopt(restoredClusterFile)
      await this.#discardOldestAutomatic(automaticName)
      const { clusterId, voterDirectoryIds, added, properties } = restoredClusterFile
      // In a shape, `chosen` has the server properties that the user has set.
      return { shape: { ...shape, clusterId, voterDirectoryIds, added, chosen: properties }, replaced: automaticName }
    }
  }

  /** Leaves `automaticMax` automatic snapshots. If one is locked by another program, the next restore removes it. */
  async #discardOldestAutomatic(newName: string): Promise<void> {
    // The list is sorted newest first. The new snapshot is always kept, and counts towards the limit.
    const otherSnapshots = savedSnapshots(this.#path).filter(({ view }) => view.isAutomatic && view.name !== newName)
    for (const { folder } of otherSnapshots.slice(automaticMax - 1)) await this.#discardSnapshot(folder).catch(() => undefined)
  }

  /** Deletes the files that `stage` has prepared. */
  async unstage(): Promise<void> {
    await discardPath(restorePaths(this.#path).folder, { recursive: true })
  }

  /** Brokers write a little while they are being blocked, so some space must be free. `copyFiles` checks the space for the copy itself. */
  #requireDiskNotFull(): void {
    const bytesBeyondSafetyMargin = 0
    requireSpace(this.#path, bytesBeyondSafetyMargin, this.#volume)
  }

  #listRestorableFiles(folder: string, name: string, controllerCount: number): BrokerFile[] {
    try {
      if (controllerCount !== this.#directory.file.brokers)
        throw new Error(`it has ${controllerCount} controllers, but this cluster has ${this.#directory.file.brokers}`)
      const files = verifySnapshotFiles(folder, this.#volume)
      // Throws if the snapshot needs a newer release.
      checkFeatureLevels(brokersFolderOf(folder))
      return files
    } catch (error) {
      throw refused(`the snapshot “${name}” cannot be restored: ${messageOf(error)}. Nothing was changed`)
    }
  }

  #copyBrokerFiles(to: string, stopFiles: ReadonlyMap<string, StopFiles>): void {
    // The index files of an active segment are copied only if they are finalized. A broker does that when it provides its shutdown files.
    const hasFinalizedIndexes = (broker: string) => (stopFiles.get(broker)?.size ?? 0) > 0
    const files = brokerFilesIn(this.#path, hasFinalizedIndexes)
    const inMemory = new Map<string, string | Uint8Array>()
    for (const [broker, contents] of stopFiles) for (const [path, content] of contents) inMemory.set(`${broker}/${path}`, content)
    const onDisk = files.filter(({ path }) => !inMemory.has(path))
    copyFiles(onDisk, this.#path, to, this.#volume)
    for (const [path, content] of inMemory) writeFileSync(join(to, path), content, { flag: 'wx' })
  }

  async #writeDescriptionFiles(
    folder: string,
    files: readonly BrokerFile[],
    identity: Pick<SnapshotDescription, 'name' | 'isAutomatic'>,
  ) {
    const { clusterId, brokers, voterDirectoryIds, added, properties } = this.#directory.file
    const cluster = { clusterId, brokers, voterDirectoryIds, added, properties }
    await writeSizes(folder, files)
    await writeDescription(folder, {
      version: snapshotFormat,
      ...identity,
      savedAtMs: this.#nowMs(),
      bytes: sumFileBytes(files),
      cluster,
    })
  }

  /** Returns the validated name, or throws if a snapshot has it. `ownName`, of the snapshot being renamed or replaced, counts as free. */
  #requireFreeName(requestedName: string, ownName: string | undefined): string {
    const name = validateSnapshotName(requestedName)
    const otherNames = this.list().flatMap(view => (view.name === ownName ? [] : view.name))
    if (otherNames.includes(name)) throw badInput(`a snapshot named “${name}” already exists`, 'Choose another name.')
    const conflict = findCaseConflict(this.#path, [name], otherNames)
    if (conflict !== undefined) throw badInput(describeCaseConflict('snapshots', conflict), 'Choose another name.')
    return name
  }

  #nextAutomaticName(): string {
    const pattern = /^Before restore (?<number>\d{1,9})$/i
    const numbers = this.list().map(({ name }) => Number(pattern.exec(name)?.groups?.['number'] ?? 0))
    return `Before restore ${Math.max(0, ...numbers) + 1}`
  }

  /** Renames the folder, and then deletes it in the background. Only the rename can throw. The next start removes any leftovers. */
  async #discardSnapshot(folder: string): Promise<void> {
    if (!existsSync(folder)) return
    const removedPath = join(snapshotsFolderOf(this.#path), `${newSnapshotId()}.removed`)
    await renamePath(folder, removedPath)
    this.#removals = Promise.all([this.#removals, discardPath(removedPath, { recursive: true })]).then(() => undefined)
  }
}

/**
 * Assigns ports to the brokers that had been added to the snapshot's cluster. A broker that still exists keeps its current port.
 * One that was removed since gets its old port, if that is free.
 */
async function assignPortsToAddedBrokers(snapshotBrokers: ClusterShape['added'], shape: ClusterShape, isPortFree: IsPortFree) {
  const findCurrentPort = (id: number) => shape.added.find(({ brokerId }) => brokerId === id)?.port
  const returningBrokers = snapshotBrokers.filter(({ brokerId }) => findCurrentPort(brokerId) === undefined)
  const takenPorts = [...shape.ports, ...shape.added.map(({ port }) => port), ...Object.values(shape.security?.ports ?? {})]
  const isFree = async (host: string, port: number) => !shape.controllerPorts.includes(port) && (await isPortFree(host, port))
  const oldPorts = returningBrokers.map(({ port }) => port)
  const ports = await chooseAddedPorts(shape.host, takenPorts, oldPorts, isFree)
  const newPortsById = new Map(returningBrokers.map(({ brokerId }, index) => [brokerId, ports[index]]))
  return snapshotBrokers.map(({ brokerId }) => ({
    brokerId,
    port: findCurrentPort(brokerId) ?? (newPortsById.get(brokerId) as number),
  }))
}
