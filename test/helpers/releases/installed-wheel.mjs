// Builds the wheel and installs it in a new virtual environment, for the tests and the benchmark.
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { projectFolder } from '../../../src-main/setup/steps.mjs'
import { findPythonTools } from '../../setup/requirements.mjs'

const run = (file, args) => execFileSync(file, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim()
const findSitePackages = python => run(python, ['-c', 'import sysconfig; print(sysconfig.get_path("purelib"))'])

/** Every path in the result contains a space, and `env` has no Node on its PATH. */
export function installWheel(parent, say, checkout = projectFolder) {
  const { path: tools, reason } = findPythonTools(say)
  if (tools === undefined) throw new Error(reason)
  const folder = join(parent, 'my project')
  const dist = join(folder, 'dist')
  run(process.execPath, [join(checkout, 'packaging', 'python', 'build.mjs'), '--out', dist])
  const wheel = join(dist, readdirSync(dist)[0])
  run(tools, ['-m', 'venv', '--without-pip', join(folder, 'venv')])
  const python = join(folder, 'venv', ...(process.platform === 'win32' ? ['Scripts', 'python.exe'] : ['bin', 'python']))
  // `--no-index` proves that the wheel has no dependencies.
  run(tools, ['-m', 'pip', '--python', python, 'install', '--quiet', '--no-index', wheel])
  // pytest and the Kafka client come from the cached environment, so that a run needs no network.
  writeFileSync(join(findSitePackages(python), 'tools.pth'), findSitePackages(tools))
  const temporary = join(folder, 'tmp')
  mkdirSync(temporary)
  const env = { PATH: dirname(python), TMPDIR: temporary, TEMP: temporary, SYSTEMROOT: process.env.SYSTEMROOT }
  return { wheel, python, tools, temporary, env }
}
