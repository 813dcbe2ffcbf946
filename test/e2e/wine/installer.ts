import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { expect } from '@playwright/test'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import type { Wine } from './wine.ts'

const { username } = userInfo()
export const linkCommandKey = 'HKCU\\Software\\Classes\\kafka\\shell\\open\\command'

/** An installer that contains only the macros of `packaging/installer.nsh`. */
export class Installer {
  readonly #wine: Wine

  /** Compiles with warnings as errors, as electron-builder does. */
  constructor(wine: Wine) {
    this.#wine = wine
    const script = join(projectFolder, 'test/e2e/wine/installer.nsi')
    execFileSync('makensis', ['-WX', '-V2', `-DOUTPUT=${join(wine.folder, 'brokerbench-test.exe')}`, script], {
      stdio: 'inherit',
    })
  }

  // NSIS takes the rest of the command line for the folder, and Wine would quote an argument that contains spaces.
  install(folder: string): void {
    expect(this.#wine.run('brokerbench-test.exe', ...`/D=${folder}`.split(' '))).toBe(0)
  }

  uninstall(folder: string): void {
    expect(this.#wine.run(`${folder}\\uninstall.exe`, ...`_?=${folder}`.split(' '))).toBe(0)
  }

  readState() {
    const script = join(this.#wine.prefix, 'drive_c/users', username, 'AppData/Local/Microsoft/WindowsApps/brokerbench.cmd')
    return {
      script: existsSync(script) ? readFileSync(script, 'latin1') : undefined,
      linkCommand: this.#readRegistry(linkCommandKey, /^@=(".*")/m),
      appVariable: this.#readRegistry('HKCU\\Environment', /^"BROKERBENCH_APP"=(".*")/m),
    }
  }

  /** Exports the key, because `reg query` loses the characters that the console's code page lacks. */
  #readRegistry(key: string, valuePattern: RegExp): string | undefined {
    if (this.#wine.run('reg', 'export', key, 'key.reg', '/y') !== 0) return undefined
    const quoted = valuePattern.exec(readFileSync(join(this.#wine.folder, 'key.reg'), 'utf16le'))?.[1]
    return quoted && (JSON.parse(quoted) as string)
  }
}
