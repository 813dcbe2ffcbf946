import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { newDataFolder, projectFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'
import { examplesIn } from '../../helpers/project/documentation.ts'

const example = join(import.meta.dirname, 'example')

/** Runs the example's tests with a `brokerbench` on the PATH that is this shell command. */
function runExample(command: string) {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  writeFileSync(join(folder, 'brokerbench'), `#!/bin/sh\n${command}\n`, { mode: 0o755 })
  const env = { ...process.env, PATH: `${folder}${delimiter}${process.env['PATH']}` }
  return promisify(execFile)('go', ['test', '-buildvcs=false', '-count=2', '-v', '.'], { cwd: example, env })
}

it('the Go example of the manual passes twice on one cluster', async () => {
  expect(examplesIn(projectFolder, 'go').map(it => it.code)).toEqual([readFileSync(join(example, 'kafka_test.go'), 'utf8')])
  const { stdout } = await runExample(
    `exec '${process.execPath}' '${join(projectFolder, 'src-main/setup/brokerbench.mjs')}' "$@"`,
  )
  expect(stdout.match(/--- PASS: TestBilling/g)).toHaveLength(2)
})

it('the Go example shows why the cluster did not start', async () => {
  const failure = await runExample('echo "no space left" >&2; exit 1').catch((error: unknown) => error)
  expect(failure).toMatchObject({ stdout: expect.stringMatching(/no space left[^]*the cluster did not start/) })
})
