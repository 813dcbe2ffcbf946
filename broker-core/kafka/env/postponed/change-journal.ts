import { type Disk, type DiskFile, DiskError, isBusy } from '../disk.ts'
import { readWhole } from '../whole-file.ts'
import type { Change } from './change-queue.ts'

// After its header, a journal has one line of JSON for each postponed change, `{"id":1,"from":"a","to":"b"}`, and another once it is done, `{"id":1}`.
// Paths are relative to the log directory. Each run begins a new file, because another program may be holding the last one.

// Each file is in a directory of its own, and both are named so that earlier releases take it for a partition's checkpoint in a newer
// format. They then quote its first line and stop, before they touch a log. No topic name can contain `#`, which is also sorted first.
const prefix = '#postponed-changes-'
const fileName = 'leader-epoch-checkpoint'
export const journalHeader = '1: start and stop the newer Brokerbench once, so that it finishes its postponed changes'

const numberOf = (name: string): number => (name.startsWith(prefix) ? Number(name.slice(prefix.length)) : Number.NaN)

export const isJournalName = (name: string): boolean => Number.isSafeInteger(numberOf(name))

type Entry = Partial<Change> & Pick<Change, 'id'>

export interface StoredJournal {
  /** The numbers of its files, oldest first. */
  readonly numbers: readonly number[]
  readonly pending: readonly Change[]
  readonly nextId: number
}

export function readJournal(root: string, disk: Disk): StoredJournal {
  const names = disk.isDirectory(root) ? disk.list(root).filter(isJournalName) : []
  const numbers = names.map(numberOf).sort((a, b) => a - b)
  const pending = new Map<number, Change>()
  let nextId = 0
  for (const { id, from, to } of numbers.flatMap(number => readEntries(`${root}/${prefix}${number}/${fileName}`, disk))) {
    nextId = Math.max(nextId, id + 1)
    if (from === undefined) pending.delete(id)
    else pending.set(id, { id, from: `${root}/${from}`, to: to === undefined ? undefined : `${root}/${to}` })
  }
  return { numbers, pending: [...pending.values()], nextId }
}

/** Each line is synced before the next is written, so a crash can damage only the last one. Its change was never confirmed. */
function readEntries(path: string, disk: Disk): Entry[] {
  if (!disk.exists(path)) return []
  const [header, ...lines] = new TextDecoder().decode(readWhole(path, disk)).split('\n').slice(0, -1)
  if (lines.length > 0 && header !== journalHeader) throw new DiskError('io', path, `unknown version ${header}`)
  const entries = lines.map(parseEntry)
  if (entries.slice(0, -1).includes(undefined)) throw new DiskError('io', path, 'the file is damaged')
  return entries.filter(entry => entry !== undefined)
}

function parseEntry(line: string): Entry | undefined {
  const isInside = (path: unknown) => path === undefined || (typeof path === 'string' && !path.split(/[/\\]/).includes('..'))
  try {
    const entry = JSON.parse(line) as Entry
    return Number.isSafeInteger(entry.id) && isInside(entry.from) && isInside(entry.to) ? entry : undefined
  } catch {
    return undefined
  }
}

/** Keeps postponed changes on disk, so that they survive a crash like changes that were done at once. */
export class ChangeJournal {
  readonly #root: string
  readonly #disk: Disk
  #numbers: readonly number[]
  #nextId: number
  #file: DiskFile | undefined

  constructor(root: string, disk: Disk, stored: StoredJournal) {
    this.#root = root
    this.#disk = disk
    this.#numbers = stored.numbers
    this.#nextId = stored.nextId
  }

  add(from: string, to: string | undefined): Change {
    const id = this.#nextId++
    const start = this.#root.length + 1
    this.#append({ id, from: from.slice(start), to: to?.slice(start) })
    return { id, from, to }
  }

  markDone({ id }: Change): void {
    this.#append({ id })
  }

  /**
   * To be called when all changes are done. Older files go first, because newer ones say that their changes are done. Returns false
   * if one is in use.
   */
  clear(): boolean {
    for (const number of this.#numbers) {
      if (this.#numbers.length === 1) this.close()
      try {
        const directory = `${this.#root}/${prefix}${number}`
        for (const path of [`${directory}/${fileName}`, directory]) this.#disk.remove(path, { waits: false })
      } catch (error) {
        if (isBusy(error)) return false
        throw error
      }
      this.#disk.syncDirectory(this.#root)
      this.#numbers = this.#numbers.slice(1)
    }
    return true
  }

  close(): void {
    this.#file?.close()
    this.#file = undefined
  }

  #append(entry: Entry): void {
    this.#file ??= this.#beginFile()
    appendLine(this.#file, JSON.stringify(entry))
  }

  #beginFile(): DiskFile {
    const number = (this.#numbers.at(-1) ?? 0) + 1
    this.#numbers = [...this.#numbers, number]
    const directory = `${this.#root}/${prefix}${number}`
    this.#disk.makeDirectory(directory)
    const file = this.#disk.open(`${directory}/${fileName}`, 'create')
    try {
      appendLine(file, journalHeader)
      for (const path of [directory, this.#root]) this.#disk.syncDirectory(path)
      return file
    } catch (error) {
      file.close()
      throw error
    }
  }
}

function appendLine(file: DiskFile, line: string): void {
  file.writeAt([new TextEncoder().encode(`${line}\n`)], file.size())
  file.sync()
}
