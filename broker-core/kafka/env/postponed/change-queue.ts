/** A rename, or without `to` the removal of a file. Its paths are those that exist once all earlier changes are done. */
export interface Change {
  readonly id: number
  readonly from: string
  readonly to?: string | undefined
}

/** The renames and removals that are still to be done, in order, and where they leave each path meanwhile. */
export class ChangeQueue {
  readonly #fold: (path: string) => string
  #changes: readonly Change[]

  constructor(changes: readonly Change[], ignoresCase: boolean) {
    this.#changes = changes
    this.#fold = ignoresCase ? path => path.toLowerCase() : path => path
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

  /** Where the file that will be at `path` is now. Undefined if what is there now will be gone, and nothing takes its place. */
  locate(path: string): string | undefined {
    let location = path
    for (const { from, to } of this.#changes.toReversed()) {
      if (to !== undefined && this.isWithin(location, to)) location = from + location.slice(to.length)
      else if (this.isWithin(location, from)) return undefined
    }
    return location
  }

  /** The names that a directory with `stored` in it may have once all changes are done. */
  possibleNames(stored: readonly string[]): string[] {
    const arriving = this.#changes.flatMap(({ to }) => (to === undefined ? [] : [to.slice(to.lastIndexOf('/') + 1)]))
    // Of several spellings, the latest counts.
    return [...new Map([...stored, ...arriving].map(name => [this.#fold(name), name])).values()]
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

  /** True for `directory` itself, too. */
  isWithin(path: string, directory: string): boolean {
    if (path.length !== directory.length && path[directory.length] !== '/') return false
    return this.#fold(path.slice(0, directory.length)) === this.#fold(directory)
  }
}
