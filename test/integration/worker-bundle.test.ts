import { readdirSync } from 'node:fs'
import { expect, it } from 'vitest'

it('a worker loads the contract when it starts, and the HTTP client only on demand', () => {
  const onDemandChunks = readdirSync(new URL('../../out/main/worker', import.meta.url))
  expect(onDemandChunks.filter(name => /^(contract|undici-parts)-/.test(name))).toEqual([expect.stringMatching(/^undici-parts-/)])
})
