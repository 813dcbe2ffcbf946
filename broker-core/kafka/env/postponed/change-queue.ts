// On Windows, a file cannot be renamed or removed while another program, such as a virus scanner, has it open. The broker then
// postpones that change, and continues as if it were done. This queue holds the postponed changes. For example, while the rename of
// `a` to `b` is pending, `locate('b/0.log')` returns `a/0.log`.

/** A rename or, if `to` is missing, the removal of a file. Its paths assume that all earlier changes are done. */
export interface Change {
  readonly id: number
  readonly from: string
  readonly to?: string | undefined
}

/** The renames and removals that are still to be done, in order. */
export class ChangeQueue {
  readonly #normalizeCase: (path: string) => string
  #changes: readonly Change[]

  constructor(changes: readonly Change[], ignoresCase: boolean) {
    this.#changes = changes
    this.#normalizeCase = ignoresCase ? path => path.toLowerCase() : path => path
  }

  get changes(): readonly Change[] {
    return this.#changes
  }

  add(change: Change): void {
    this.#changes = [...this.#changes, change]
  }

  delete(change: Change): void {
    this.#changes = this.#changes.filter(other => other !== change)
  }

  /**
   * Takes a path as it will be after all changes, and returns where that file is on the disk now, by undoing the renames from last to
   * first. Returns undefined if the changes leave nothing at this path.
   */
  locate(path: string): string | undefined {
    let location = path
    for (const { from, to } of this.#changes.toReversed()) {
      if (to !== undefined && this.isWithin(location, to)) location = from + location.slice(to.length)
      else if (this.isWithin(location, from)) return undefined
    }
    return location
  }

  /**
   * Returns the names that a directory may contain once all changes are done: those that it has now, and the new names of all renames
   * in any directory. The caller has to check which of them exist.
   */
  possibleNames(currentNames: readonly string[]): string[] {
    const newNames = this.#changes.flatMap(({ to }) => (to === undefined ? [] : [to.slice(to.lastIndexOf('/') + 1)]))
    // If the file system ignores case and names differ only in case, the last one wins.
    return [...new Map([...currentNames, ...newNames].map(name => [this.#normalizeCase(name), name])).values()]
  }

  /** Whether one of the first `count` changes concerns `path`, something in it, or a directory above it. */
  affects(path: string | undefined, count = this.#changes.length): boolean {
    const overlaps = (other: string | undefined) =>
      path !== undefined && other !== undefined && (this.isWithin(path, other) || this.isWithin(other, path))
    return this.#changes.some(({ from, to }, index) => index < count && (overlaps(from) || overlaps(to)))
  }

  /** Whether the change can be done before those ahead of it. */
  isIndependent(change: Change): boolean {
    const index = this.#changes.indexOf(change)
    return !this.affects(change.from, index) && !this.affects(change.to, index)
  }

  /** Whether `path` is `directory` itself or lies below it. */
  isWithin(path: string, directory: string): boolean {
    if (path.length !== directory.length && path[directory.length] !== '/') return false
    return this.#normalizeCase(path.slice(0, directory.length)) === this.#normalizeCase(directory)
  }
}
