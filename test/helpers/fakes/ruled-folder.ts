import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join, relative, sep } from 'node:path'
import { onTestFinished } from 'vitest'

export interface FileRules {
  /** Names keep their case, but match in any case. */
  readonly ignoresCase?: boolean
  /** A file that this process has open cannot be replaced, and no folder that contains it can be renamed. */
  readonly locksOpenFiles?: boolean
  /** A virus scanner makes the first attempt of each rename and removal fail. */
  readonly hasScanner?: boolean
}

export const ruleSets = {
  macOS: { ignoresCase: true },
  Windows: { ignoresCase: true, locksOpenFiles: true },
  'Windows with a virus scanner': { ignoresCase: true, locksOpenFiles: true, hasScanner: true },
} as const satisfies Record<string, FileRules>

type Operation = (...args: unknown[]) => unknown

const writes = ['appendFile', 'copyFile', 'link', 'mkdir', 'writeFile']
const others = ['access', 'exists', 'lstat', 'open', 'readdir', 'readFile', 'rename', 'rm', 'stat', 'truncate', 'utimes']
const twoPaths = new Set(['copyFile', 'link', 'rename'])
const { existsSync, readdirSync } = fs

const isWithin = (path: string, folder: string): boolean => `${path}${sep}`.startsWith(`${folder}${sep}`)

const systemError = (code: string, syscall: string, [path, dest]: readonly string[]): Error =>
  Object.assign(new Error(`${code}: injected, ${syscall} '${path}'`), { code, syscall, path, dest })

/**
 * A temporary folder in which `node:fs` follows the rules of another system, for all code in this thread. The folder is removed and
 * `node:fs` is restored when the test ends.
 */
export class RuledFolder {
  readonly path = fs.realpathSync.native(fs.mkdtempSync(join(tmpdir(), 'brokerbench-test-')))
  /** While this is set, writes fail with ENOSPC. */
  isFull = false
  /** Called before each rename, so that a test can lock a file at a certain step. */
  beforeRename: (from: string, to: string) => void = () => undefined
  /** Called before each operation in the folder, so that a test can see what a crash at that moment would leave. */
  beforeOperation: () => void = () => undefined
  readonly #rules: FileRules
  readonly #openFiles = new Map<unknown, string>()
  readonly #locked = new Set<string>()
  readonly #scanned = new Set<string>()
  readonly #restorers: (() => void)[] = []
  #scans = 0
  #skippedMs = 0
  #isActive = true

  constructor(rules: FileRules = {}) {
    this.#rules = rules
    for (const name of [...writes, ...others]) this.#intercept(name)
    this.#trackOpenFiles()
    this.#wrap(performance, 'now', now => () => (now.call(performance) as number) + this.#skippedMs)
    syncBuiltinESMExports()
    onTestFinished(() => {
      // Node's own modules may have kept references to the wrappers.
      this.#isActive = false
      for (const restore of this.#restorers.toReversed()) restore()
      syncBuiltinESMExports()
      fs.rmSync(this.path, { recursive: true, force: true })
    })
  }

  /**
   * Holds a file open as another program on Windows would, until the returned function is called. Each rename or removal that fails
   * because of this advances `performance.now` by a minute, so that retries time out without a wait.
   */
  lock(path: string): () => void {
    this.#locked.add(path)
    return () => void this.#locked.delete(path)
  }

  #wrap(owner: object, name: string, wrap: (original: Operation) => Operation): void {
    const functions = owner as Record<string, Operation | undefined>
    const original = functions[name]
    if (original === undefined) return
    functions[name] = Object.assign(wrap(original), original)
    this.#restorers.push(() => (functions[name] = original))
  }

  #intercept(name: string): void {
    const check = (args: unknown[]) => this.#check(name, args)
    this.#wrap(
      fs,
      `${name}Sync`,
      call =>
        (...args) =>
          call(...check(args)),
    )
    this.#wrap(
      fs.promises,
      name,
      call =>
        async (...args) =>
          await call(...check(args)),
    )
  }

  /** Returns the arguments with their paths as they are spelled on disk, or throws the error of the other system. */
  #check(name: string, args: unknown[]): unknown[] {
    const given = args.slice(0, twoPaths.has(name) ? 2 : 1)
    if (!this.#isActive || !given.every(path => typeof path === 'string' && isWithin(path, this.path))) return args
    this.beforeOperation()
    const paths = (given as string[]).map(path => this.#findSpelling(path))
    const [path = '', target = ''] = paths
    if (this.isFull && writes.includes(name) && !(name === 'mkdir' && existsSync(path))) throw systemError('ENOSPC', name, paths)
    if (name === 'rename') {
      this.beforeRename(path, target)
      const isBlocking = (open: string) => open === target || (open !== path && isWithin(open, path))
      if (this.#rules.locksOpenFiles && [...this.#openFiles.values()].some(isBlocking)) throw systemError('EPERM', name, paths)
    }
    if (name === 'rename' || name === 'rm') this.#checkOtherPrograms(name, paths)
    return [...paths, ...args.slice(paths.length)]
  }

  #checkOtherPrograms(name: 'rename' | 'rm', paths: readonly string[]): void {
    const [path = ''] = paths
    const locked = [...this.#locked].find(file => existsSync(file) && paths.some(affected => isWithin(file, affected)))
    if (locked !== undefined) {
      this.#skippedMs += 60_000
      throw name === 'rm' ? systemError('EBUSY', name, [locked]) : systemError('EPERM', name, paths)
    }
    // The simulation has the scanner for the files of running brokers.
    const isOfBroker = /^broker-\d+[\\/]/.test(relative(this.path, path))
    if (!this.#rules.hasScanner || isOfBroker || !existsSync(path) || this.#scanned.delete(path)) return
    this.#scanned.add(path)
    const codes = ['EPERM', 'EBUSY', 'EACCES', ...(name === 'rm' ? ['ENOTEMPTY'] : [])]
    throw systemError(codes[this.#scans++ % codes.length] as string, name, paths)
  }

  #findSpelling(path: string): string {
    if (!this.#rules.ignoresCase || existsSync(path)) return join(path)
    const folder = this.#findSpelling(dirname(path))
    const name = relative(dirname(path), path)
    const names = existsSync(`${folder}${sep}.`) ? readdirSync(folder) : []
    return join(folder, names.find(other => other.toLowerCase() === name.toLowerCase()) ?? name)
  }

  #trackOpenFiles(): void {
    const opened = (file: unknown, path: unknown) => {
      if (this.#isActive && typeof path === 'string' && isWithin(path, this.path))
        this.#openFiles.set(file, this.#findSpelling(path))
      return file
    }
    const closing =
      (close: Operation): Operation =>
      (file, ...rest) => {
        this.#openFiles.delete(file)
        return close(file, ...rest)
      }
    this.#wrap(fs, 'closeSync', closing)
    this.#wrap(fs, 'close', closing)
    this.#wrap(
      fs,
      'openSync',
      open =>
        (...args) =>
          opened(open(...args), args[0]),
    )
    // Streams use the callback API.
    this.#wrap(fs, 'open', open => (...args) => {
      const done = args.pop() as (error: unknown, file: unknown) => void
      return open(...this.#check('open', args), (error: unknown, file: unknown) =>
        done(error, error ? file : opened(file, args[0])),
      )
    })
    this.#wrap(fs.promises, 'open', open => async (...args) => {
      const handle = (await open(...args)) as NodeJS.EventEmitter
      return opened(
        handle.once('close', () => this.#openFiles.delete(handle)),
        args[0],
      )
    })
  }
}

/** Whether the real file system ignores case. A case-sensitive one cannot be imitated on it. */
export function reallyIgnoresCase(folder: string): boolean {
  return existsSync(folder.replace('brokerbench-test-', 'BROKERBENCH-TEST-'))
}
