import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { defaultDataDirectory } from '../../src-main/settings/directories.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import type { SmallDisk } from '../helpers/fakes/small-disk.ts'

/** A home directory with projects, whose clusters are stopped when the test ends. */
export function newUser(disk?: SmallDisk) {
  const home = disk?.folder ?? newDataFolder()
  const env = {
    ...process.env,
    ...(disk && { NODE_OPTIONS: disk.nodeArgs.join(' ') }),
    HOME: home,
    XDG_DATA_HOME: home,
    LOCALAPPDATA: home,
  }
  const projects = new Set<string>()
  /** Resolves when the command's pipes have closed, so it hangs if a detached cluster keeps them. */
  async function run(folder: string, program: string, ...args: string[]) {
    const child = spawn(process.execPath, [join(projectFolder, 'out', 'main', `${program}.js`), ...args], {
      env,
      cwd: join(home, folder),
    })
    const output = { stdout: '', stderr: '' }
    for (const name of ['stdout', 'stderr'] as const) child[name].on('data', part => (output[name] += String(part)))
    const [status] = (await once(child, 'close')) as [number]
    return { status, ...output }
  }
  onTestFinished(async () => {
    for (const folder of projects) if (existsSync(join(home, folder))) await run(folder, 'down')
    if (disk === undefined) removeDataFolder(home)
  })
  return {
    home,
    userDirectory: defaultDataDirectory({ platform: process.platform, home, environment: env }),
    run,
    write(folder: string, text: string) {
      mkdirSync(join(home, folder, 'src'), { recursive: true })
      writeFileSync(join(home, folder, 'brokerbench.yaml'), text)
    },
    up(folder: string, ports = ['--port', '0']) {
      projects.add(folder)
      return run(folder, 'up', '-d', '--ready-json', '--registry-port', '0', '--ui-port', '0', ...ports)
    },
    browse: (folder: string, topic: string) => run(folder, 'kafka-commands', 'browse', topic, '--values'),
  }
}
