// The sidebar shortens long names so that what tells them apart stays visible. In `company.billing.invoices` beside
// `company.billing.refunds`, that is the last word. `NameParts` splits a name into what it shares with similar names and what differs.
import { useMemo } from 'react'
import { compareNames, type NameParts } from '../../widgets/display/short-names.ts'
import type { TreeItem } from './tree-items.ts'

/**
 * Returns a function that finds the name parts of a row. Three sets of names are compared separately: top-level topics and Kafka Streams
 * applications, the topics that are nested under an `application`, and groups.
 */
export function useNamePartsLookup(items: readonly TreeItem[]): (item: TreeItem) => NameParts | undefined {
  const topLevelNames = useNameParts(items.filter(item => item.kind !== 'group' && item.application === undefined))
  const nestedNames = useNameParts(items.filter(item => item.application !== undefined))
  const groupNames = useNameParts(items.filter(item => item.kind === 'group'))
  return item => {
    const name = formatName(item) ?? ''
    if (item.kind === 'group') return groupNames.get(name)
    return item.application === undefined ? topLevelNames.get(name) : nestedNames.get(name)
  }
}

/** The result keeps its identity while the names stay the same, so that a refresh doesn't shorten them again. */
function useNameParts(items: readonly TreeItem[]): ReadonlyMap<string, NameParts> {
  // `useMemo` compares a string by its content, but an array only by its identity.
  const namesJson = JSON.stringify(items.flatMap(item => formatName(item) ?? []))
  return useMemo(() => compareNames(JSON.parse(namesJson) as string[]), [namesJson])
}

/**
 * Returns the name to show for a topic, group or application, and undefined for other rows. A topic that is nested under the Streams
 * application `shop` loses that prefix: `shop-totals-changelog` becomes `totals-changelog`.
 */
function formatName({ kind, label, application }: TreeItem): string | undefined {
  if (kind !== 'topic' && kind !== 'group' && kind !== 'application') return undefined
  return application === undefined ? label : label.slice(`${application}-`.length)
}
