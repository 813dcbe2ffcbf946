import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import type { StripView } from '../map/strip-layout.ts'

export interface ByteTick {
  readonly at: number
  readonly text: string
}

const spacingPx = 110
const units = [
  [1e12, 'TB'],
  [1e9, 'GB'],
  [1e6, 'MB'],
  [1e3, 'kB'],
] as const

/** Kilobytes get only two decimals, because three would be as long as the exact number. */
const decimalsMax = { TB: 3, GB: 3, MB: 3, kB: 2 } as const

/** Returns ticks at round positions in the visible range, relative to `zero` and spaced so that their labels fit. */
export function computeByteTicks({ from, to }: StripView, widthPx: number, zero = 0): ByteTick[] {
  // An empty file is drawn as if it had one byte.
  if (to - from <= 1) return []
  const least = ((to - from) / Math.max(1, widthPx)) * spacingPx
  const power = 10 ** Math.floor(Math.log10(Math.max(1, least)))
  const step = ([1, 2, 5, 10].find(count => count * power >= least) ?? 10) * power
  const ticks: ByteTick[] = []
  for (let at = Math.ceil((from - zero) / step) * step; at + zero <= to; at += step)
    ticks.push({ at: at + zero, text: tickText(at, step) })
  return ticks
}

/** Uses just enough decimals to distinguish adjacent ticks, or else the exact number. */
function tickText(at: number, step: number): string {
  const [size, unit] = units.find(([least]) => at >= least) ?? ([1, ''] as const)
  const decimals = Math.max(0, Math.ceil(Math.log10(size / step) - 1e-9))
  return unit === '' || decimals > decimalsMax[unit] ? formatCount(at) : `${(at / size).toFixed(decimals)} ${unit}`
}
