import { formatPath } from '../../../src-main/shared/fields/field-path.ts'
import type { MenuEntry } from '../../widgets/controls/menu.tsx'

export const statsViews = { top: 'Top values', summary: 'Statistics' } as const

/** What the statistics panel of Messages shows. `field`, `by` and `latest` are as in `records.stats`. */
export interface StatsTarget {
  readonly field: string
  readonly by?: string | undefined
  readonly latest?: boolean
  readonly view: keyof typeof statsViews
}

export type ShowStats = (target: StatsTarget) => void

/** The menu entries that open the panel for a field. */
export const statsEntries = (field: string, show: ShowStats): MenuEntry[] =>
  (['top', 'summary'] as const).map(view => ({ label: statsViews[view], run: () => show({ field, view }) }))

export const headerField = (name: string): string => formatPath(['headers', name])

/** The field for a path into a key or value, or for the whole part without one. */
export const payloadField = (part: 'key' | 'value', path = ''): string =>
  `${part}${path === '' || path.startsWith('[') ? '' : '.'}${path}`
