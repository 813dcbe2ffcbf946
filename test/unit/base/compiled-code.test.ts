import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { runWithCompiledCode } from '../../../src-main/base/process/compiled-code.ts'

function program() {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const compiled = join(folder, 'compiled')
  return {
    folder,
    compiled,
    savedFile: () => join(compiled, readdirSync(compiled).join()),
    run(answer: string) {
      const path = join(folder, 'program.cjs')
      writeFileSync(
        path,
        `const { basename } = require('node:path')\nexports.answer = (() => basename(__dirname + '/${answer}'))()`,
      )
      let save: (() => void) | undefined
      const exports = runWithCompiledCode(path, compiled, given => (save = given))
      return { exports, save }
    },
  }
}

it('reuses what an earlier run compiled and saved', () => {
  const { run } = program()
  const first = run('größe …')
  expect(first.exports).toEqual({ answer: 'größe …' })
  first.save?.()
  expect(run('größe …')).toEqual({ exports: { answer: 'größe …' }, save: undefined })
})

it('recompiles when the source has changed, even if its length is the same', () => {
  const { run } = program()
  run('one').save?.()
  const changed = run('two')
  expect(changed.exports).toEqual({ answer: 'two' })
  changed.save?.()
  expect(run('two').save).toBeUndefined()
})

it.each([
  ['damaged', (saved: Buffer) => saved.fill(0, saved.length >> 1)],
  ['cut off', (saved: Buffer) => saved.subarray(0, 20)],
])('recompiles when the cache file is %s', (_, damage) => {
  const { run, savedFile } = program()
  run('one').save?.()
  writeFileSync(savedFile(), damage(readFileSync(savedFile())))
  const { exports, save } = run('one')
  expect(exports).toEqual({ answer: 'one' })
  expect(save).toBeDefined()
})

it('deletes caches that are over a month old when it saves one', () => {
  const { compiled, run } = program()
  run('one').save?.()
  const [own] = readdirSync(compiled)
  for (const name of ['old', 'recent']) writeFileSync(join(compiled, name), '')
  utimesSync(join(compiled, 'old'), 0, 0)
  run('two').save?.()
  expect(readdirSync(compiled).toSorted()).toEqual([own, 'recent'])
})

it('works when the cache cannot be written', () => {
  const { compiled, run } = program()
  writeFileSync(compiled, 'a file in place of the folder')
  run('one').save?.()
  expect(run('one').exports).toEqual({ answer: 'one' })
})

it('runs each chunk once, with a cache of its own, also if it requires the entry', () => {
  const { folder, compiled } = program()
  const entry = join(folder, 'entry.cjs')
  writeFileSync(entry, "exports.load = () => require('./chunk.cjs')")
  writeFileSync(join(folder, 'chunk.cjs'), "exports.entry = require('./entry.cjs')")
  const countUncached = () => {
    const saves: (() => void)[] = []
    const exports = runWithCompiledCode(entry, compiled, save => saves.push(save)) as { load(): { entry: unknown } }
    expect(exports.load()).toBe(exports.load())
    expect(exports.load().entry).toBe(exports)
    for (const save of saves) save()
    return saves.length
  }
  expect([countUncached(), countUncached()]).toEqual([2, 0])
})
