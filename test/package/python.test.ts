import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { projectFolder } from '../helpers/project/source-files.ts'
import { examplesIn } from '../helpers/project/documentation.ts'

const hasPython = (name: string) => spawnSync(name, ['-c', 'import sys; assert sys.version_info >= (3, 10)']).status === 0

// Building the wheel takes too long for the quick tier, so the checkout serves as the runtime here. test/python tests the wheel.
it("runs the guide's Python script with the package's sources", ({ skip }) => {
  const python = ['python3', 'python'].find(hasPython) ?? skip('there is no Python 3.10 or newer on this machine')
  const cwd = mkdtempSync(join(tmpdir(), 'brokerbench-python-'))
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  cpSync(join(projectFolder, 'packaging', 'python', 'brokerbench'), join(cwd, 'brokerbench'), { recursive: true })
  symlinkSync(projectFolder, join(cwd, 'brokerbench', '_runtime'), 'junction')

  const script = examplesIn(projectFolder, 'python').find(({ code }) => code.startsWith('# script.py'))!
  const env = { ...process.env, BROKERBENCH_NODE: process.execPath }
  expect(execFileSync(python, ['-c', script.code], { cwd, env, encoding: 'utf8' }).trim()).toBe("b'hello'")
})
