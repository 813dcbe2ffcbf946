import { useEffect, useMemo } from 'react'
import { useRemembered } from '../../../preferences/use-remembered.ts'
import { partitionColour } from '../../../widgets/display/marks.tsx'

/** The palette index assigned to each group, oldest assignment first. */
export type ColourAssignments = readonly (readonly [group: string, colour: number])[]

/** The most distinguishable colors come first. */
const palette = [3, 2, 1, 0, 7, 4, 6, 5] as const
/** Beyond this many assignments, the oldest ones for hidden groups are evicted. */
const rememberedMax = 60
/** Group ids can be far too long to store in a preference. */
const keyOf = (group: string): string => group.slice(-160)

/**
 * Assigns a color to each visible group. A group keeps its color unless another visible group has had it for longer and a free one
 * exists. Returns `assigned` itself if nothing changes.
 */
export function assignColours(assigned: ColourAssignments, shown: readonly string[]): ColourAssignments {
  const keys = new Set(shown.map(keyOf))
  const isShown = ([key]: ColourAssignments[number]) => keys.has(key)
  const uses = (entries: ColourAssignments, colour: number) => entries.filter(([, it]) => it === colour).length
  const visible = assigned.filter(isShown)
  const hasFree = palette.some(colour => uses(visible, colour) === 0)
  const next = assigned.filter(it => !hasFree || !isShown(it) || visible.find(([, colour]) => colour === it[1]) === it)
  const missing = [...keys].filter(key => next.every(([known]) => known !== key))
  if (missing.length === 0) return assigned
  for (const key of missing) {
    const onScreen = next.filter(isShown)
    const [colour = 0] = palette.toSorted((a, b) => uses(onScreen, a) - uses(onScreen, b) || uses(next, a) - uses(next, b))
    next.push([key, colour])
  }
  return next.filter((it, at) => isShown(it) || at >= next.length - rememberedMax)
}

const noAssignments: ColourAssignments = []
const isColourAssignments = (value: unknown): value is ColourAssignments =>
  Array.isArray(value) && value.every(it => Array.isArray(it) && typeof it[0] === 'string' && typeof it[1] === 'number')

/** Returns the visible groups' colors, which persist between visits. */
export function useGroupColours(connection: string, shown: readonly string[]): ReadonlyMap<string, string> {
  const [assigned, remember] = useRemembered(`lag.colours.${connection}`, noAssignments, isColourAssignments)
  const next = useMemo(() => assignColours(assigned, shown), [assigned, shown])
  useEffect(() => {
    if (next !== assigned) remember(next)
  }, [next, assigned, remember])
  return useMemo(() => {
    const numbers = new Map(next)
    return new Map(shown.map(group => [group, partitionColour(numbers.get(keyOf(group)) ?? 0)]))
  }, [next, shown])
}
