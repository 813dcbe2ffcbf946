import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { commonInputs, isInput, subjects } from '../setup/slow-tests.mjs'
import { projectFolder, sourceFiles } from '../helpers/project/source-files.ts'

it('every declared test and input exists', () => {
  const paths = [...commonInputs, ...subjects.flatMap(({ tests, inputs }) => [...tests, ...inputs])]
  expect(paths.filter(path => !existsSync(join(projectFolder, path)))).toEqual([])
})

it('a source that is named after the subject of a suite is one of its inputs', () => {
  const paths = sourceFiles(['broker-core', 'src-main'], /\.ts$/).map(file => file.path)
  const namesByFolder = {
    'test/interop/kerberos': /kerberos|gssapi/,
    'test/interop/tunnels': /tunnel|ssh|socks/,
    'test/simulation/planted': /consensus/,
    'test/interop/franz-go': /^broker-core\/broker\/.*share-(fetch|acknowledge|group-heartbeat)/,
  }
  for (const [folder, names] of Object.entries(namesByFolder))
    expect(paths.filter(path => names.test(path) && !isInput(folder, path))).toEqual([])
})
