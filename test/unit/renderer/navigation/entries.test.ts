import { describe, expect, it } from 'vitest'
import { commands as commandTable } from '../../../../src-main/shared/commands/table.ts'
import { actionTexts } from '../../../../src-renderer/app/palette/action-texts.ts'
import { findItemKey } from '../../../../src-renderer/app/sidebar/tree-items.ts'
import { bestFirst } from '../../../../src-renderer/app/palette/word-match.ts'
import { entriesFor, pageNames } from '../../../../src-renderer/navigation/entries.ts'
import { routeFromHash, routeToHash } from '../../../../src-renderer/navigation/route.ts'

const commands = [
  ...pageNames('local'),
  ...Object.values(actionTexts).filter(it => typeof it === 'object' && 'label' in it),
  { hint: '', ...commandTable.manual },
]
const bestMatch = (text: string) => bestFirst([['', commands]], text)[0]?.[1][0]?.label

describe('the entries of the sidebar', () => {
  it.each([
    ['overview/broker/2', 'Overview'],
    ['applications', 'Clients'],
    ['wire/a/b', 'Clients'],
    ['timeline/group/billing', 'Overview'],
    ['messages/all', 'topics'],
    ['groups', 'groups'],
    ['transactions/refunds/5', 'Cluster'],
    ['snapshots', 'Snapshots'],
  ])('show %s under %s', (path, item) => {
    const route = routeFromHash(`#/local/${path}`)
    expect(route && [routeToHash(route), findItemKey(route)]).toEqual([`#/local/${path}`, item])
  })

  it.each([
    ['roll back', 'Restore the latest snapshot'],
    ['Cluster', 'Access'],
    ['manual', 'Open the manual'],
    ['docs', 'Open the manual'],
    ['manual faults', 'Faults'],
    ['health', 'Overview'],
  ])('are found in the palette as "%s"', (text, label) => expect(bestMatch(text)).toBe(label))

  it.each([
    [
      'local',
      'overview timeline | lag | applications findings wire | schemas | faults scenarios | snapshots slices | access transactions connect log-directories metadata',
    ],
    [
      'foreign',
      'overview timeline | lag | applications findings wire proxy | schemas | faults | slices | access transactions connect',
    ],
    ['directory', 'overview timeline | lag | applications | slices | transactions log-directories metadata'],
  ] as const)('have only the tabs that work on a %s connection', (kind, tabs) => {
    expect(
      entriesFor(kind)
        .map(entry => entry.tabs.join(' '))
        .join(' | '),
    ).toBe(tabs)
  })
})
