import { isBusy } from '../../../kafka/env/disk.ts'
import type { DirectoryFiles } from '../directory/directory-files.ts'

const logEndJournalName = 'log-end-journal'

const header = '0\n'
/** The file is written anew when it has this many lines more than twice its entries. */
const spareLines = 1_000
const utf8 = new TextEncoder()

/**
 * DISK-43: an offset that each log is known to have reached, by `<topic>-<partition>`. The checkpoints are seconds old when a broker is
 * killed, so they cannot show that a new segment or partition existed. This file gets a line when a segment gets its first record,
 * without a sync. The last line of a log counts, and 0 means that the broker removed the log.
 */
export class LogEndJournal {
  /** The entries that the previous run left. */
  readonly found: ReadonlyMap<string, number>
  readonly #files: DirectoryFiles
  readonly #path: string
  readonly #writeCheckpoints: () => void
  #ends = new Map<string, number>()
  #lineCount = 0
  #sizeBytes = 0

  /** After a clean shutdown the checkpoints are exact, and a journal can only be left over from before. */
  constructor(files: DirectoryFiles, wasClean: boolean, writeCheckpoints: () => void) {
    this.#files = files
    this.#path = `${files.root}/${logEndJournalName}`
    this.#writeCheckpoints = writeCheckpoints
    this.found = wasClean ? new Map() : decodeJournal(files.readText(this.#path) ?? '')
  }

  /** Replaces all entries. The checkpoints must no longer list removed logs. */
  reset(ends: Iterable<readonly [name: string, offset: number]>): void {
    this.#ends = new Map([...ends].filter(([, offset]) => offset > 0))
    this.#lineCount = this.#ends.size
    const lines = [...this.#ends].map(([name, offset]) => `${name} ${offset}\n`)
    const text = lines.length === 0 ? '' : header + lines.join('')
    this.#sizeBytes = utf8.encode(text).length
    if (text !== '') return this.#files.replaceText(this.#path, text)
    if (!this.#files.exists(this.#path)) return
    this.#files.remove(this.#path)
    this.#files.syncDirectory(this.#files.root)
  }

  noteReached(name: string, offset: number): void {
    this.#ends.set(name, offset)
    this.#append(name, offset, { isDurable: false })
  }

  noteTruncated(name: string, offset: number): void {
    if ((this.#ends.get(name) ?? 0) <= offset) return
    this.#ends.set(name, offset)
    this.#append(name, offset, { isDurable: true })
  }

  /** Records a removal, because the checkpoints still list the log until they are next written, which would look like a loss. */
  noteRemoved(name: string): void {
    const isListed = this.#ends.delete(name)
    this.#append(name, 0, { isDurable: isListed })
  }

  #append(name: string, offset: number, { isDurable }: { readonly isDurable: boolean }): void {
    if (this.#lineCount > 2 * this.#ends.size + spareLines) return this.#rewrite()
    const bytes = utf8.encode(`${this.#sizeBytes === 0 ? header : ''}${name} ${offset}\n`)
    try {
      this.#files.toleratingLocks(() => {
        this.#files.write(this.#path, [bytes], this.#sizeBytes)
        if (isDurable) this.#files.sync(this.#path)
      })
    } catch (error) {
      if (!isBusy(error)) throw error
      // DISK-39: a file that another program has locked can still be replaced.
      return this.#rewrite()
    }
    this.#sizeBytes += bytes.length
    this.#lineCount += 1
  }

  #rewrite(): void {
    this.#writeCheckpoints()
    this.reset(this.#ends)
  }
}

/** A loss of power can tear the lines that were not synced. Those are skipped. */
function decodeJournal(text: string): Map<string, number> {
  const lines = text.startsWith(header) ? text.matchAll(/^(?<name>[\w.-]+) (?<offset>\d+)\n/gm) : []
  return new Map([...lines].map(({ groups }) => [groups?.['name'] ?? '', Number(groups?.['offset'])]))
}
