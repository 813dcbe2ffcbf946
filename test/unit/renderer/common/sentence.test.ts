import { expect, it } from 'vitest'
import { applyFirstRule } from '../../../../src-renderer/common/monitoring/sentence.ts'

it('picks the first cause that applies, and strips bidirectional controls from names', () => {
  const late = (main: string) => ({ tone: 'warn', main, rest: 'since \u206612:00' }) as const
  const causes = { 'does not apply': () => undefined, late: (name: string) => late(`${name} is late.`), later: () => late('no') }
  expect(applyFirstRule(causes, 'invoice\u202Efdp.exe')).toEqual({
    tone: 'warn',
    main: 'invoicefdp.exe is late.',
    rest: 'since 12:00',
  })
})
