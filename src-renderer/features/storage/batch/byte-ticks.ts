import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import type { StripView } from '../map/strip-layout.ts'

export interface ByteTick {
  /** The byte position of the tick. */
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

/** Returns the ticks of a byte scale for the visible range. They are at round distances from `origin`, spaced so that their labels fit. */
export function computeByteTicks({ from, to }: StripView, widthPx: number, origin = 0): ByteTick[] {
  // An empty file is drawn as if it had one byte.
  if (to - from <= 1) return []
  const minStepBytes = ((to - from) / Math.max(1, widthPx)) * spacingPx
  // Round the step up to 1, 2 or 5 times a power of ten.
  const powerOfTen = 10 ** Math.floor(Math.log10(Math.max(1, minStepBytes)))
  const step = ([1, 2, 5, 10].find(factor => factor * powerOfTen >= minStepBytes) ?? 10) * powerOfTen
  const ticks: ByteTick[] = []
  for (let distance = Math.ceil((from - origin) / step) * step; distance + origin <= to; distance += step)
    ticks.push({ at: distance + origin, text: formatTick(distance, step) })
  return ticks
}

/** Uses just enough decimals to distinguish adjacent ticks, or else the exact number. */
function formatTick(bytes: number, step: number): string {
  const [unitBytes, unit] = units.find(([size]) => bytes >= size) ?? ([1, ''] as const)
  // The 1e-9 keeps a rounding error in the logarithm from adding a decimal.
  const decimals = Math.max(0, Math.ceil(Math.log10(unitBytes / step) - 1e-9))
  return unit === '' || decimals > decimalsMax[unit] ? formatCount(bytes) : `${(bytes / unitBytes).toFixed(decimals)} ${unit}`
}
