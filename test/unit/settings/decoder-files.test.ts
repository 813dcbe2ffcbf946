import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { openDecoderFiles } from '../../../src-main/settings/decoder-files.ts'
import { newDataFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'

it('keeps the custom decoders of all running instances, each under a unique name', () => {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  const open = () => openDecoderFiles(join(folder, 'decoders.json'), problem => expect.fail(problem))
  const [one, other] = [open(), open()]
  const added = [one.add('/a/index.js'), other.add('/b/index.mjs'), one.add('/a/index.js'), one.add('/a/in>out.js')]
  expect(added.map(({ name }) => name)).toEqual(['index', 'index-2', 'index', 'in-out'])
  other.remove('index')
  expect(open().list.value.map(({ path }) => path)).toEqual(['/b/index.mjs', '/a/in>out.js'])
})
