import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { closeSync, cpSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from '@playwright/test'
import { projectFolder } from '../../helpers/app/serve-process.ts'

export interface WindowsProcess {
  /** Resolves with the first line of stdout. */
  firstLine(): Promise<string>
  stderr(): string
  readonly exited: Promise<number | null>
}

/** A new Wine prefix without the Visual C++ runtime, and a temporary folder in which the package is installed for Windows. */
export class Wine {
  readonly folder = mkdtempSync(join(tmpdir(), 'brokerbench-wine-'))
  readonly prefix = join(this.folder, 'prefix')
  readonly #env = {
    ...process.env,
    WINEPREFIX: this.prefix,
    WINEDEBUG: '-all',
    // Wine has its own copy of the runtime.
    WINEDLLOVERRIDES: 'vcruntime140,vcruntime140_1,msvcp140=d',
  }
  #processCount = 0

  install(): void {
    const { files } = JSON.parse(readFileSync(join(projectFolder, 'package.json'), 'utf8')) as { files: string[] }
    for (const path of [...files.filter(it => !/^(!|out\/types)/.test(it)), 'package.json', 'package-lock.json'])
      cpSync(join(projectFolder, path), join(this.folder, path), { recursive: true })
    const options = ['--omit=dev', '--os=win32', '--cpu=x64', '--ignore-scripts', '--prefer-offline', '--no-audit']
    execFileSync('npm', ['ci', ...options], { cwd: this.folder, stdio: 'pipe' })
  }

  /** Starts Windows Node in `folder`. Its output goes to files, because it cannot write to a Linux pipe. */
  startNode(...args: string[]): WindowsProcess {
    const command = process.env.BROKERBENCH_WINDOWS_NODE
    if (!command) throw new Error('Set BROKERBENCH_WINDOWS_NODE to a command that runs Windows Node under Wine.')
    const path = join(this.folder, `process-${++this.#processCount}`)
    const outputs = ['stdout', 'stderr'].map(name => openSync(`${path}.${name}`, 'w'))
    const child = spawn(command, args, { cwd: this.folder, env: this.#env, stdio: ['ignore', ...outputs] })
    for (const output of outputs) closeSync(output)
    const read = (name: string) => readFileSync(`${path}.${name}`, 'utf8')
    return {
      async firstLine() {
        const hasLine = () => read('stdout').includes('\n')
        await expect.poll(() => hasLine() || child.exitCode !== null, { timeout: 150_000, intervals: [100] }).toBe(true)
        if (!hasLine()) throw new Error(`Windows Node exited with status ${child.exitCode}: ${read('stderr')}`)
        return read('stdout').split('\n')[0]!
      },
      stderr: () => read('stderr'),
      exited: new Promise(resolve => child.once('exit', resolve)),
    }
  }

  /** Runs a Windows program in `folder`, and returns its exit status. `startNode` must have set up the prefix. */
  run(program: string, ...args: string[]): number | null {
    // Wine decodes arguments with the locale.
    const env = { ...this.#env, LC_ALL: 'C.UTF-8' }
    const { status, error } = spawnSync('wine', [program, ...args], { cwd: this.folder, env, stdio: 'ignore', timeout: 150_000 })
    if (error) throw error
    return status
  }

  /** Terminates a process by its Windows process id, as the Task Manager does. */
  async kill(pid: number): Promise<void> {
    expect(await this.startNode('-e', `process.kill(${pid})`).exited).toBe(0)
  }

  /** Ends every process of this prefix, and of no other. */
  close(): void {
    for (const option of ['--kill', '--wait']) spawnSync('wineserver', [option], { env: this.#env, timeout: 60_000 })
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 })
  }
}
