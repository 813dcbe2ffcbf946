// Gives each consumer group a color in the lag chart, and remembers it, so that a group looks the same at the next visit.
import { useEffect, useMemo } from 'react'
import { useRemembered } from '../../../preferences/use-remembered.ts'
import { partitionColour } from '../../../widgets/display/marks.tsx'

type Assignment = readonly [group: string, colour: number]
/** The color index of each group, oldest assignment first. */
export type ColourAssignments = readonly Assignment[]

/** Indexes of the theme's eight partition colors. The most distinguishable ones come first. */
const palette = [3, 2, 1, 0, 7, 4, 6, 5] as const
/** Beyond this many assignments, the oldest ones for hidden groups are evicted. */
const rememberedMax = 60
/** A group is stored under the end of its id, because the whole id can be far too long for a preference. */
const toStorageKey = (group: string): string => group.slice(-160)

/**
 * Assigns a color to each visible group. A group keeps its color unless another visible group has had it for longer and a free one
 * exists. Returns `assigned` itself if nothing changes.
 */
export function assignColours(assigned: ColourAssignments, shown: readonly string[]): ColourAssignments {
  const visibleKeys = new Set(shown.map(toStorageKey))
  const isVisible = ([key]: Assignment) => visibleKeys.has(key)
  const conflicts = findConflictsToReassign(assigned.filter(isVisible))
  const updated = assigned.filter(assignment => !conflicts.includes(assignment))
  const keysWithoutColour = [...visibleKeys].filter(key => updated.every(([assignedKey]) => assignedKey !== key))
  if (keysWithoutColour.length === 0) return assigned
  for (const key of keysWithoutColour) updated.push([key, findLeastUsedColour(updated.filter(isVisible), updated)])
  return updated.filter((assignment, index) => isVisible(assignment) || index >= updated.length - rememberedMax)
}

const countUses = (assignments: ColourAssignments, colour: number): number => assignments.filter(([, it]) => it === colour).length

/** Returns the assignments whose color an older one has too, unless there is no free color to give them instead. */
function findConflictsToReassign(visible: ColourAssignments): ColourAssignments {
  const hasFreeColour = palette.some(colour => countUses(visible, colour) === 0)
  if (!hasFreeColour) return []
  const findOldestWithColour = ([, colour]: Assignment) => visible.find(([, it]) => it === colour)
  return visible.filter(assignment => findOldestWithColour(assignment) !== assignment)
}

/** Returns the color that the fewest visible groups have. In a tie, the hidden groups count too. */
function findLeastUsedColour(visible: ColourAssignments, all: ColourAssignments): number {
  const [colour = 0] = palette.toSorted(
    (a, b) => countUses(visible, a) - countUses(visible, b) || countUses(all, a) - countUses(all, b),
  )
  return colour
}

const noAssignments: ColourAssignments = []
const isColourAssignments = (value: unknown): value is ColourAssignments =>
  Array.isArray(value) && value.every(it => Array.isArray(it) && typeof it[0] === 'string' && typeof it[1] === 'number')

/** Returns the visible groups' colors, which persist between visits. */
export function useGroupColours(connection: string, shown: readonly string[]): ReadonlyMap<string, string> {
  const [assigned, remember] = useRemembered(`lag.colours.${connection}`, noAssignments, isColourAssignments)
  const updated = useMemo(() => assignColours(assigned, shown), [assigned, shown])
  useEffect(() => {
    if (updated !== assigned) remember(updated)
  }, [updated, assigned, remember])
  return useMemo(() => {
    const colourIndexes = new Map(updated)
    return new Map(shown.map(group => [group, partitionColour(colourIndexes.get(toStorageKey(group)) ?? 0)]))
  }, [updated, shown])
}
