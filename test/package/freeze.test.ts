import { join } from 'node:path'
import { expect, it } from 'vitest'
import { run } from '../helpers/releases/programs.ts'

it('the freeze script loads its code, and rejects an unknown commit', async () => {
  const running = run(process.execPath, [join(import.meta.dirname, 'freeze.mjs'), 'no-such-commit'])
  await expect(running).rejects.toThrow('git rev-parse')
})
