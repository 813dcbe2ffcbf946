import type { Disk, DiskErrorKind, DiskFile, DiskLock, LockWait } from '../../../broker-core/kafka/env/disk.ts'
import { DiskError } from '../../../broker-core/kafka/env/disk.ts'
import { type FileRules, fileRules } from './file-rules.ts'
import { joined } from './sim-bytes.ts'
import { seededRandom } from './sim-random.ts'

/** Thrown by the call during which the simulated power was lost, and by every later one until the restart. */
export class SimulatedCrash extends DiskError {
  constructor(path: string, operation: DiskOperation) {
    super('io', path, `power lost during ${operation}`)
  }
}

export type DiskOperation =
  | 'create'
  | 'write'
  | 'resize'
  | 'sync'
  | 'rename'
  | 'remove'
  | 'makeDirectory'
  | 'syncDirectory'
  | 'read'
  | 'list'

/** What remains after a crash of data that was not synced. */
export type Survival =
  /** The process was killed: everything, from the page cache. */
  | 'everything'
  /** Power loss: nothing after the last sync. */
  | 'nothing'
  /** Power loss: any part of the data, cut anywhere, and directory changes up to some point. */
  | 'some'

interface PendingWrite {
  readonly position: number
  /** Undefined: a resize to `position`. */
  readonly bytes: Uint8Array | undefined
}

/** The file that a name in a directory refers to, independent of renames. */
interface Inode {
  live: Content
  durable: Content
  pending: PendingWrite[]
  modifiedMs: number
  /** How often our process has it open. */
  openCount: number
  hold: Hold | undefined
}

/** What another program that has a file open still allows: every program lets others read, and most let them write. */
export type Sharing = 'read-write' | 'read' | 'nothing'

interface Hold {
  readonly untilMs: number
  readonly sharing: Sharing
}

/** Zeros between the written bytes and `size` take no memory, as in a sparse file. */
class Content {
  size: number
  /** Larger than the content, so that a log is not copied with each append. */
  #room: Uint8Array
  #written: number
  constructor(bytes: Uint8Array = new Uint8Array(0), size = bytes.length) {
    this.#room = bytes
    this.#written = bytes.length
    this.size = size
  }
  bytes(): Uint8Array {
    return this.#room.subarray(0, this.#written)
  }
  copy(): Content {
    return new Content(this.bytes().slice(), this.size)
  }
  resize(size: number): void {
    if (size < this.#written) {
      this.#room.fill(0, size, this.#written)
      this.#written = size
    }
    this.size = size
  }
  apply(write: PendingWrite, length = write.bytes?.length ?? 0): void {
    if (write.bytes === undefined) return this.resize(write.position)
    const end = write.position + length
    if (end > this.#room.length) {
      const larger = new Uint8Array(Math.max(end, this.#room.length * 2))
      larger.set(this.bytes())
      this.#room = larger
    }
    this.#room.set(length === write.bytes.length ? write.bytes : write.bytes.subarray(0, length), write.position)
    this.#written = Math.max(this.#written, end)
    this.size = Math.max(this.size, end)
  }
  read(into: Uint8Array, position: number): number {
    const count = Math.max(0, Math.min(into.length, this.size - position))
    const stored = this.#room.subarray(position, Math.max(position, Math.min(position + count, this.#written)))
    into.set(stored)
    into.fill(0, stored.length, count)
    return count
  }
}

type Names = Map<string, Inode | 'directory'>

/**
 * A disk in memory that can lose data like a real one. Directory changes go through one journal, so after a power loss a prefix
 * of the changes that were not synced survives. The data of a file survives up to its last sync, plus any part of what was
 * written since.
 */
export class SimulatedDisk implements Disk {
  /** The number of changing calls so far, by which tests place a crash or an error. */
  changeCount = 0
  /** Crashes during the change with this number; a write is cut at a random position. */
  crashAt = Number.POSITIVE_INFINITY
  /** Returns an error kind to make a call fail, as a full or broken disk does. */
  refuse: (operation: DiskOperation, path: string) => DiskErrorKind | undefined = () => undefined
  freeBytes = 1e12
  /** The limit of open files, as with `ulimit -n`. */
  openFilesMax = Number.POSITIVE_INFINITY
  /** Whether other programs open files at random, if the rules have any. */
  isScanned = true
  /** How long a background sync keeps its file open. */
  syncDelay: (() => Promise<void>) | undefined
  /** How many calls were refused because a file was open. */
  busyCount = 0
  #lockWait: LockWait | undefined
  #openFiles = 0
  #bootCount = 0
  #names: Names = new Map()
  #durableNames: Names = new Map()
  #journal: ((names: Names) => void)[] = []
  readonly #locks = new Set<string>()
  readonly #fraction: () => number
  readonly #nowMs: () => number
  readonly #rules: FileRules
  #generation = 0

  constructor(fraction: () => number, nowMs: () => number = () => 0, rules: FileRules = fileRules.linux) {
    this.#rules = rules
    this.#fraction = fraction
    this.#nowMs = nowMs
  }

  /** Restarts the machine: what is left is durable now, and locks and open files are gone. */
  restart(survival: Survival): void {
    const keep =
      survival === 'everything' ? this.#journal.length : survival === 'nothing' ? 0 : this.#below(this.#journal.length + 1)
    for (const change of this.#journal.slice(0, keep)) change(this.#durableNames)
    this.#journal = []
    this.#names = new Map(this.#durableNames)
    for (const inode of new Set(this.#names.values())) if (inode !== 'directory') this.#settle(inode, survival)
    this.#locks.clear()
    if (survival !== 'everything') this.#bootCount++
    this.crashAt = Number.POSITIVE_INFINITY
    this.#generation++
    this.#openFiles = 0
  }

  /** Another program keeps the file open for a while. */
  hold(path: string, forMs: number, sharing: Sharing = 'read-write'): void {
    this.#fileOf(path).hold = { untilMs: this.#nowMs() + forMs, sharing }
  }

  open(given: string, mode: 'read' | 'write' | 'create'): DiskFile {
    const path = this.#stored(given)
    let inode = this.#names.get(path)
    if (inode !== undefined && inode !== 'directory') {
      if (mode === 'read') this.#waitForLock(path, inode)
      const sharing = this.#holdOn(inode)?.sharing
      if (sharing === 'nothing' || (sharing === 'read' && mode !== 'read')) this.#refuseAsBusy(path)
    }
    if (inode === undefined && mode === 'create') {
      this.#change('create', path)
      this.#requireParent(path)
      const made = this.#newInode()
      this.#record(names => names.set(path, made))
      inode = made
    }
    if (inode === undefined || inode === 'directory') throw new DiskError('not-found', path, 'no such file')
    if (this.#openFiles >= this.openFilesMax) throw new DiskError('too-many-open', path, 'too many open files')
    return this.#file(given, inode, mode === 'read')
  }

  withLockWait<T>(wait: LockWait, work: () => T): T {
    const outer = this.#lockWait
    this.#lockWait = wait
    try {
      return work()
    } finally {
      this.#lockWait = outer
    }
  }

  exists(path: string): boolean {
    return this.#names.has(this.#stored(path))
  }

  list(given: string): string[] {
    const path = this.#stored(given)
    this.#check('list', path)
    if (this.#names.get(path) !== 'directory') throw new DiskError('not-found', path, 'no such directory')
    const prefix = `${path}/`
    const found: string[] = []
    for (const name of this.#names.keys())
      if (name.startsWith(prefix) && !name.includes('/', prefix.length)) found.push(name.slice(prefix.length))
    return found
  }

  isDirectory(path: string): boolean {
    return this.#names.get(this.#stored(path)) === 'directory'
  }

  sizeOf(path: string): number {
    return this.#fileOf(path).live.size
  }

  modifiedMs(path: string): number {
    return this.#fileOf(path).modifiedMs
  }

  setModifiedMs(path: string, modifiedMs: number): void {
    this.#change('write', path)
    this.#fileOf(path).modifiedMs = modifiedMs
  }

  makeDirectory(given: string): void {
    const path = this.#stored(given)
    if (this.#names.has(path)) return
    this.#change('makeDirectory', path)
    const parts = path.split('/')
    for (let i = 1; i <= parts.length; i++) {
      const each = parts.slice(0, i).join('/')
      if (each !== '' && !this.#names.has(each)) this.#record(names => names.set(each, 'directory'))
    }
  }

  rename(givenFrom: string, givenTo: string): void {
    const from = this.#stored(givenFrom)
    const to = this.#stored(givenTo)
    this.#requireUnused(from)
    this.#requireUnused(to)
    this.#change('rename', from)
    if (!this.#names.has(from)) throw new DiskError('not-found', from, 'no such file')
    this.#record(names => {
      const moved = [...names].filter(([name]) => name === from || name.startsWith(`${from}/`))
      for (const [name] of moved) names.delete(name)
      for (const [name, inode] of moved) names.set(to + name.slice(from.length), inode)
    })
  }

  remove(given: string): void {
    const path = this.#stored(given)
    if (!this.#names.has(path)) return
    this.#requireUnused(path)
    this.#change('remove', path)
    this.#record(names => names.delete(path))
  }

  async removeInBackground(given: string): Promise<void> {
    const path = this.#stored(given)
    if (!this.#names.has(path)) return
    this.#requireUnused(path)
    this.#change('remove', path)
    this.#record(names => {
      for (const name of [...names.keys()]) if (name === path || name.startsWith(`${path}/`)) names.delete(name)
    })
  }

  /** There is one journal, so this syncs all earlier directory changes. */
  syncDirectory(path: string): void {
    this.#change('syncDirectory', path)
    for (const change of this.#journal) change(this.#durableNames)
    this.#journal = []
  }

  async syncDirectoryInBackground(path: string): Promise<void> {
    if (this.changeCount + 1 >= this.crashAt) await new Promise<never>(() => this.changeCount++)
    this.syncDirectory(path)
    await this.syncDelay?.()
  }

  bootId(): string {
    return `boot-${this.#bootCount}`
  }

  isShared(): boolean {
    return false
  }

  space(): { totalBytes: number; freeBytes: number } {
    return { totalBytes: 2e12, freeBytes: this.freeBytes }
  }

  lock(path: string): DiskLock | undefined {
    if (this.#locks.has(path)) return undefined
    this.#locks.add(path)
    // A real lock leaves a file, which is the only entry of a new directory whose spelling can be tried.
    if (this.#rules.ignoresCase && !this.exists(path)) this.#names.set(path, this.#newInode())
    return { release: () => this.#locks.delete(path) }
  }

  /** Someone removes a file or a directory while no process uses the disk. */
  lose(path: string): void {
    for (const names of [this.#names, this.#durableNames])
      for (const name of [...names.keys()]) if (name === path || name.startsWith(`${path}/`)) names.delete(name)
  }

  /** Replaces a file's content for good, as another program or a faulty disk does. */
  overwrite(path: string, bytes: Uint8Array): void {
    Object.assign(this.#fileOf(path), { live: new Content(bytes), durable: new Content(bytes.slice()), pending: [] })
  }

  /** For tests that damage files: a view of the written bytes. */
  bytesOf(path: string): Uint8Array {
    return this.#fileOf(path).live.bytes()
  }

  paths(): string[] {
    return [...this.#names.keys()].sort()
  }

  /** The path as it is stored: each part that exists has the spelling with which it was created. */
  #stored(path: string): string {
    if (!this.#rules.ignoresCase || this.#names.has(path)) return path
    const slash = path.lastIndexOf('/')
    const inParent = slash <= 0 ? path : this.#stored(path.slice(0, slash)) + path.slice(slash)
    const folded = inParent.toLowerCase()
    for (const name of this.#names.keys()) if (name.length === folded.length && name.toLowerCase() === folded) return name
    return inParent
  }

  #newInode(): Inode {
    return { live: new Content(), durable: new Content(), pending: [], modifiedMs: this.#nowMs(), openCount: 0, hold: undefined }
  }

  /** Another program may have opened the file just now: mostly for a moment, sometimes for seconds. */
  #holdOn(inode: Inode): Hold | undefined {
    if (inode.hold !== undefined && inode.hold.untilMs > this.#nowMs()) return inode.hold
    const { scannedShare } = this.#rules
    if (scannedShare === 0 || !this.isScanned || this.#fraction() >= scannedShare) return undefined
    const untilMs = this.#nowMs() + 1 + this.#below(this.#fraction() < 0.1 ? 10_000 : 300)
    // It cannot deny what we are already doing.
    inode.hold = { untilMs, sharing: inode.openCount === 0 && this.#fraction() < 0.3 ? 'read' : 'read-write' }
    return inode.hold
  }

  /** Simulated time cannot pass during a call, so a lock that the wait would outlast ends early. */
  #waitForLock(path: string, inode: Inode): void {
    const leftMs = inode.hold?.sharing === 'nothing' ? inode.hold.untilMs - this.#nowMs() : 0
    if (leftMs <= 0 || this.#lockWait === undefined) return
    this.#lockWait.onWaiting?.(path)
    if (leftMs <= this.#lockWait.timeoutMs) inode.hold = undefined
  }

  #requireUnused(path: string): void {
    if (!this.#rules.protectsOpenFiles) return
    const entry = this.#names.get(path)
    const entries =
      entry === 'directory' ? [...this.#names].filter(([name]) => name.startsWith(`${path}/`)).map(([, it]) => it) : [entry]
    for (const inode of entries) {
      if (inode === undefined || inode === 'directory') continue
      if (inode.openCount > 0 || this.#holdOn(inode) !== undefined) this.#refuseAsBusy(path)
    }
  }

  #refuseAsBusy(path: string): never {
    this.busyCount++
    throw new DiskError('busy', path, 'the file is open')
  }

  #fileOf(path: string): Inode {
    const inode = this.#names.get(this.#stored(path))
    if (inode === undefined || inode === 'directory') throw new DiskError('not-found', path, 'no such file')
    return inode
  }

  #file(path: string, inode: Inode, isReadOnly: boolean): DiskFile {
    const generation = this.#generation
    let isOpen = true
    this.#openFiles++
    inode.openCount++
    const use = () => {
      if (!isOpen || generation !== this.#generation) throw new DiskError('io', path, 'the file is closed')
    }
    const sync = () => {
      use()
      this.#change('sync', path)
      for (const write of inode.pending) inode.durable.apply(write)
      inode.pending = []
    }
    return {
      path,
      size: () => (use(), inode.live.size),
      readAt: (into, position) => {
        use()
        this.#check('read', path)
        return inode.live.read(into, position)
      },
      writeAt: (chunks, position) => {
        use()
        if (isReadOnly) throw new DiskError('io', path, 'the file is open for reading only')
        this.#write(inode, path, joined(chunks), position)
      },
      resize: sizeBytes => {
        use()
        if (isReadOnly) throw new DiskError('io', path, 'the file is open for reading only')
        this.#change('resize', path)
        this.#apply(inode, { position: sizeBytes, bytes: undefined })
      },
      sync,
      syncInBackground: async () => {
        // If the power is lost during asynchronous work, the promise never settles.
        if (this.changeCount + 1 >= this.crashAt) await new Promise<never>(() => this.changeCount++)
        sync()
        if (this.syncDelay !== undefined) await this.syncDelay()
      },
      close: () => {
        if (isOpen && generation === this.#generation) {
          this.#openFiles--
          inode.openCount--
        }
        isOpen = false
      },
    }
  }

  #write(inode: Inode, path: string, bytes: Uint8Array, position: number): void {
    const refused = this.refuse('write', path)
    const willCrash = this.changeCount + 1 >= this.crashAt
    if (refused !== undefined || willCrash) {
      const torn = bytes.slice(0, this.#below(bytes.length + 1))
      if (torn.length > 0) this.#apply(inode, { position, bytes: torn })
    }
    this.#change('write', path)
    this.#apply(inode, { position, bytes })
  }

  #apply(inode: Inode, write: PendingWrite): void {
    inode.live.apply(write)
    inode.pending.push(write)
    inode.modifiedMs = this.#nowMs()
  }

  #settle(inode: Inode, survival: Survival): void {
    if (survival === 'everything') inode.durable = inode.live.copy()
    if (survival === 'some') {
      for (const write of inode.pending) {
        const fate = this.#fraction()
        if (fate < 0.4) inode.durable.apply(write)
        else if (fate < 0.7 && write.bytes !== undefined) inode.durable.apply(write, this.#below(write.bytes.length))
      }
    }
    inode.live = inode.durable.copy()
    inode.pending = []
    inode.openCount = 0
  }

  #record(change: (names: Names) => void): void {
    change(this.#names)
    this.#journal.push(change)
  }

  #check(operation: DiskOperation, path: string): void {
    const kind = this.refuse(operation, path)
    if (kind !== undefined) throw new DiskError(kind, path, `refused ${operation}`)
  }

  #change(operation: DiskOperation, path: string): void {
    this.#check(operation, path)
    this.changeCount++
    if (this.changeCount >= this.crashAt) throw new SimulatedCrash(path, operation)
  }

  #requireParent(path: string): void {
    const parent = path.slice(0, path.lastIndexOf('/'))
    if (parent !== '' && this.#names.get(parent) !== 'directory') throw new DiskError('not-found', path, 'no such directory')
  }

  #below(limit: number): number {
    return Math.floor(this.#fraction() * limit)
  }
}

/** A seeded random source for the constructor. */
export function seededFraction(seed: number): () => number {
  const random = seededRandom(seed)
  return () => random.fraction()
}
