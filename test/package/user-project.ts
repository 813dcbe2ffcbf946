import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { npm, run, type Installation } from '../helpers/releases/programs.ts'

/** A user's project outside the checkout, in a home folder with spaces and umlauts. */
export interface UserProject {
  readonly folder: string
  /** The installed package, on the running Node. */
  readonly brokerbench: Installation
  /** For programs that run in the project. */
  readonly place: { readonly cwd: string; readonly env: NodeJS.ProcessEnv }
  /** Returns the whole path. */
  write(path: string, content: string): string
  /** Makes packages of the checkout available, unless the project has its own. */
  link(names: readonly string[]): void
  remove(): void
}

export function userProject(): UserProject {
  const home = mkdtempSync(join(tmpdir(), 'brokerbench Größe Äpfel '))
  const folder = join(home, 'shop')
  const env = { ...process.env, HOME: home, XDG_DATA_HOME: join(home, 'data'), NO_COLOR: '1' }
  const write = (path: string, content: string) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), content)
    return join(folder, path)
  }
  write('package.json', '{ "name": "shop", "version": "1.0.0", "type": "module" }')
  return {
    folder,
    brokerbench: { folder: join(folder, 'node_modules', 'brokerbench'), node: process.execPath, env },
    place: { cwd: folder, env },
    write,
    link(names) {
      for (const name of names) {
        const link = join(folder, 'node_modules', name)
        mkdirSync(dirname(link), { recursive: true })
        if (!existsSync(link)) symlinkSync(join(projectFolder, 'node_modules', name), link, 'junction')
      }
    },
    remove: () => rmSync(home, { recursive: true, force: true }),
  }
}

const usedByExamples = ['kafkajs', 'vitest', '@types/node']

/** Packs the checkout, and installs the file as the README says, with this npm. */
export async function installWithNpm(project: UserProject, runNpm: typeof npm): Promise<void> {
  const file = join(project.folder, await pack(project))
  await runNpm(['install', '--save-dev', file, '--prefer-offline', '--no-audit', '--no-fund'], project.folder)
  project.link(usedByExamples)
}

/** The same without npm and the network: the dependencies that the package declares, and no others, come from the checkout. */
export async function installByLinks(project: UserProject): Promise<void> {
  const { folder } = project.brokerbench
  mkdirSync(folder, { recursive: true })
  await run('tar', ['-xzf', await pack(project), '--strip-components=1', '-C', 'node_modules/brokerbench'], project.place)
  const { dependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { dependencies: object }
  project.link([...Object.keys(dependencies), ...usedByExamples])
}

/** Packing takes ten seconds, so the test files of one process share its result. */
let packed: Buffer | undefined

/** Returns the name of the packed file in the project. */
async function pack({ folder }: UserProject): Promise<string> {
  if (packed === undefined) {
    await npm(['pack', '--pack-destination', folder], projectFolder)
    packed = readFileSync(join(folder, readdirSync(folder).find(name => name.endsWith('.tgz')) as string))
  }
  writeFileSync(join(folder, 'brokerbench.tgz'), packed)
  return 'brokerbench.tgz'
}
