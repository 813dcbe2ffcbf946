// On Windows, a file cannot be renamed or removed while another program has it open. The broker then postpones the change, notes it in
// a journal, and continues as if it were done. A "settled" view shows a log directory as the broker sees it: with those changes applied.
import { type Disk, type DiskFile, DiskError, type ReadableDisk } from '../disk.ts'
import { ignoresCase } from '../ignores-case.ts'
import { isJournalName, readJournal } from './change-journal.ts'
import { type Change, ChangeQueue } from './change-queue.ts'

/** Builds the view from the journal. Use it for a log directory that no broker has open, or whose broker is blocked. */
export function readSettledView(root: string, disk: Disk): SettledView {
  const { pending } = readJournal(root, disk)
  const queue = new ChangeQueue(pending, pending.length > 0 && ignoresCase(root, disk))
  for (const change of findUnnotedChanges(queue, disk)) queue.delete(change)
  return new SettledView(disk, queue)
}

/**
 * Returns the changes that are listed as pending but were already made, because the broker exited before it could update the journal.
 * The source of such a change is gone, and no earlier pending change explains that.
 */
export const findUnnotedChanges = (queue: ChangeQueue, disk: Disk): Change[] =>
  queue.changes.filter(change => queue.isIndependent(change) && !disk.exists(change.from))

/** Shows a log directory as it will be once its postponed changes are done. */
export class SettledView implements ReadableDisk {
  protected readonly disk: Disk
  protected readonly queue: ChangeQueue

  constructor(disk: Disk, queue: ChangeQueue) {
    this.disk = disk
    this.queue = queue
  }

  get hasPostponedChanges(): boolean {
    return this.queue.changes.length > 0
  }

  /** The path under which the file is stored now. Throws DiskError `not-found`. */
  locate(path: string): string {
    const location = this.queue.locate(path)
    if (location === undefined) throw new DiskError('not-found', path, 'it was renamed or removed')
    return location
  }

  open(path: string, mode: 'read'): DiskFile {
    return this.disk.open(this.locate(path), mode)
  }

  exists(path: string): boolean {
    const location = this.queue.locate(path)
    return location !== undefined && this.disk.exists(location)
  }

  isDirectory(path: string): boolean {
    const location = this.queue.locate(path)
    return location !== undefined && this.disk.isDirectory(location)
  }

  list(path: string): string[] {
    const stored = this.disk.list(this.locate(path)).filter(name => !isJournalName(name))
    if (!this.queue.affects(path)) return stored
    // A pending rename may add a name to this directory, and any pending change may remove one.
    return this.queue.possibleNames(stored).filter(name => this.exists(`${path}/${name}`))
  }
}
