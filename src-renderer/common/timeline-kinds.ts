import type { TimelineEvent, TimelineKind } from '../../src-main/contract/views/timeline.ts'

/** All kinds, in the order of the tracks: causes above their usual effects. */
export const timelineKinds: readonly TimelineKind[] = [
  ...(['cluster', 'broker', 'disk', 'election', 'in-sync', 'replicas'] as const),
  ...(['topic', 'configuration', 'rebalance', 'transaction', 'retention', 'compaction'] as const),
]

/** Tokens. Only problems have a colour, so that they stand out. */
export const levelColours: Readonly<Record<TimelineEvent['level'], string>> = {
  info: '--others',
  warning: '--warn',
  error: '--bad',
}
