// `node packaging/try-package.mjs FILE` installs the packed npm package in a new project, and tries its command, its libraries and the
// commands of the CI recipe (docs/guides/projects.md). Ends with status 1 at the first thing that does not work.
import { execSync } from 'node:child_process'
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { tryCommands } from './try-program.mjs'
import { reportTimes } from './try-times.mjs'

const libraryProgram = `
import { startCluster } from 'brokerbench'
import { Producer } from 'brokerbench/client'

const cluster = await startCluster({ topics: ['orders'] })
for (const codec of ['gzip', 'snappy', 'lz4', 'zstd']) {
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, 'compression.type': codec })
  await producer.send({ topic: 'orders', value: codec.repeat(1000) })
  await producer.close()
}
await cluster.stop()
`

const file = process.argv[2]
if (file === undefined) throw new Error('Usage: node packaging/try-package.mjs FILE')
const project = mkdtempSync(join(tmpdir(), 'brokerbench-try-'))
const run = command => execSync(command, { cwd: project, stdio: 'inherit', timeout: 300_000 })

try {
  copyFileSync(file, join(project, 'brokerbench.tgz'))
  writeFileSync(join(project, 'package.json'), '{ "private": true }\n')
  run('npm install --save-dev --ignore-scripts --no-audit --no-fund ./brokerbench.tgz')
  const cli = { words: [join(project, 'node_modules', '.bin', process.platform === 'win32' ? 'brokerbench.cmd' : 'brokerbench')] }
  await tryCommands(cli)

  writeFileSync(join(project, 'library.mjs'), libraryProgram)
  run('node library.mjs')

  writeFileSync(join(project, 'brokerbench.yaml'), 'format: 5\ntopics: [orders]\n')
  run('npx --no -- brokerbench up --detach')
  try {
    run('npx --no -- brokerbench browse orders')
  } finally {
    run('npx --no -- brokerbench down')
  }
  await reportTimes(file, cli)
  process.stdout.write(`${file} works\n`)
} finally {
  rmSync(project, { recursive: true, force: true, maxRetries: 5 })
}
