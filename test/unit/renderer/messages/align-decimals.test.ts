import { expect, it } from 'vitest'
import { alignDecimals } from '../../../../src-main/shared/wording/stats-text.ts'

it.each([
  [
    ['1,204.5', '-7', '0.25', '—'],
    ['1,204.50', '-7.00', '0.25', '—'],
  ],
  [
    ['12', '1.5e+30', '2026-01-01T00:00:00.5Z'],
    ['12', '1.5e+30', '2026-01-01T00:00:00.5Z'],
  ],
])('gives the numbers in %j the same decimals', (texts, aligned) => expect(alignDecimals(texts)).toEqual(aligned))
