import { expect, it } from 'vitest'
import type { CopyContext } from '../../../src-main/transfer/copy/copy-context.ts'
import { withMasking } from '../../../src-main/transfer/copy/masked-copy.ts'

it.each([
  ['off', { continueFrom: { masking: { joins: [], maps: [] } } }],
  ['on', { continueFrom: {}, masking: { anonymize: true, rules: [] } }],
])('a resumed copy cannot switch masking %s', async (_, request) => {
  const context = { request } as unknown as CopyContext
  await expect(withMasking(context, {} as never, { secret: () => '' })).rejects.toThrow('started with different pseudonyms')
})
