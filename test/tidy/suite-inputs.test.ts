import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ImportGraph } from '../setup/import-graph.mjs'
import { commonInputs, isInput, suiteInputs } from '../setup/suite-inputs.mjs'
import { projectFolder, sourceFiles } from '../helpers/project/source-files.ts'

/** Prefixes of the files that only set up these tests, and that the suites of every commit use in the same way. */
const sharedSetup = [
  'broker-core/broker/cluster/broker.ts',
  'broker-core/broker/config/broker-config.ts',
  'broker-core/kafka/env/',
  'broker-core/kafka/protocol/',
  'src-main/contract/views/app.ts',
  'src-main/settings/',
  'src-main/setup/steps.mjs',
  'test/helpers/app/browser-workbench.ts',
  'test/helpers/app/serve-process.ts',
  'test/helpers/app/shared-serve.ts',
  'test/helpers/app/workbench-',
  'test/helpers/checks/authentication/',
  'test/helpers/clients/broker-requests.ts',
  'test/helpers/clients/json-process.ts',
  'test/helpers/clients/kafkajs-client.ts',
  'test/helpers/clients/kcat.ts',
  'test/helpers/clusters/in-process-cluster.ts',
  'test/helpers/data/tls-fixtures.ts',
  'test/helpers/fakes/mock-registry.ts',
  'test/helpers/project/documentation.ts',
  'test/helpers/project/source-files.ts',
  'test/helpers/releases/',
  'test/helpers/system/free-ports.ts',
  'test/helpers/system/scratch-folder.ts',
  'test/helpers/waiting/caught-up.ts',
  'test/helpers/waiting/eventually.ts',
  'test/helpers/waiting/steady-env.ts',
]

it('every declared input exists', () => {
  const inputs = [...commonInputs, ...Object.values(suiteInputs).flat()]
  expect(inputs.filter(path => !existsSync(join(projectFolder, path)))).toEqual([])
})

it.each(Object.entries(suiteInputs))('the inputs of %s cover what its tests and its own helpers import', (suite, [folder]) => {
  const tests = sourceFiles([folder], /\.(test|spec)\.ts$/).map(file => file.path)
  expect(tests).not.toEqual([])
  const imported: string[] = []
  const graph = new ImportGraph(tests, path => {
    imported.push(path)
    return path.startsWith('test/') && isInput(suite, path) ? readFileSync(join(projectFolder, path), 'utf8') : ''
  })
  const missing = imported.filter(path => !isInput(suite, path) && !sharedSetup.some(prefix => path.startsWith(prefix)))
  expect(missing.map(path => `${path}, imported by ${graph.findImporters(path).join(', ')}`)).toEqual([])
})

it('a source that is named after the subject of a suite is one of its inputs', () => {
  const paths = sourceFiles(['broker-core', 'src-main'], /\.ts$/).map(file => file.path)
  const subjects = {
    kerberos: /kerberos|gssapi/,
    tunnels: /tunnel|ssh|socks/,
    planted: /consensus/,
    'franz-go': /^broker-core\/broker\/.*share-(fetch|acknowledge|group-heartbeat)/,
  }
  for (const [suite, subject] of Object.entries(subjects))
    expect(paths.filter(path => subject.test(path) && !isInput(suite, path))).toEqual([])
})
