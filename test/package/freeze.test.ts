import { join } from 'node:path'
import { expect, it } from 'vitest'
import { run } from '../helpers/releases/programs.ts'

it('the freeze script loads its code, and rejects a release that is not frozen', async () => {
  const running = run(process.execPath, [join(import.meta.dirname, 'freeze.mjs'), '--results', 'unknown', '.'])
  await expect(running).rejects.toThrow('unknown is not among the folders')
})
